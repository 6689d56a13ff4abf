/** Expressions that use each function. `#sort` is a column of edge values, and `«a¦b»` makes a case of each choice. */

const ints = 'tinyint¦smallint¦integer¦bigint¦ubigint¦hugeint';
const decimals = 'fraction¦price¦decimal¦wide';
const numbers = `${ints}¦${decimals}¦float¦double`;
const numberTypes =
  'BOOLEAN¦TINYINT¦INTEGER¦BIGINT¦UBIGINT¦HUGEINT¦DECIMAL(4,2)¦DECIMAL(18,3)¦DECIMAL(38,10)¦FLOAT¦DOUBLE';
const others =
  'boolean¦varchar¦json¦blob¦uuid¦date¦time¦timestamp¦nanos¦interval¦list¦texts¦lists¦struct¦map';
const periods =
  'millennium¦century¦decade¦year¦quarter¦month¦week¦day¦hour¦minute¦second¦millisecond¦microsecond';
const dayParts =
  'millennium¦century¦decade¦year¦quarter¦month¦week¦weekofyear¦day¦dayofmonth¦dayofweek¦weekday¦isodow¦dayofyear¦isoyear¦yearweek';
const clockParts = 'hour¦minute¦second¦millisecond¦microsecond¦epoch';
const FORMAT =
  '%Y-%m-%d %H:%M:%S.%f é %-d %-m %y %-y %j %-j %-H %I %-I %p %-M %-S %g %u %w %G %V %U %W %A %a %B %b %h %% %z %c %x %X %T';
const patterns = String.raw`a¦^a.*c$¦(a)|(b)¦[^,]*¦\s¦\bb¦(&|^)channel_id=([^&]*)¦(a|ab)(c|bcd)?¦.¦¦(a*)+¦(?i)É¦\pL+¦[[:upper:]]¦x*?¦(|a)?¦\w{2,}$`;

function casesOf(text: string): string[] {
  return text.trim().split(/\n\s*/).flatMap(expanded);
}

/** `§` repeats the first choice. */
function expanded(line: string): string[] {
  const [all, choices] = /«(.*?)»/.exec(line) ?? [];
  if (all === undefined || choices === undefined) return [line];
  return choices
    .split('¦')
    .flatMap((choice) => expanded(line.replace(all, () => choice).replaceAll('§', () => choice)));
}

export const exactCases: Readonly<Record<string, readonly string[]>> = {
  conditions: casesOf(`
    #boolean «AND¦OR» #boolean «AND¦OR» NOT #boolean
    #«bigint¦wide¦double¦${others}» «=¦<¦IS DISTINCT FROM» #§
    #«bigint¦double¦varchar¦list» «<>¦<=¦>¦>=¦IS NOT DISTINCT FROM» #§
    #«count¦double¦list» «IN¦NOT IN» (#§, #§)
    #count «IN¦NOT IN» (1, 2«¦, NULL»)
    #count «¦NOT» BETWEEN #count AND #count
    (#count + 1) BETWEEN 1 AND 3
    #struct IS «¦NOT» NULL
    «greatest¦least¦coalesce»(«#bigint, #bigint¦#double, #measure¦#varchar, #varchar¦#list, #list»)
    CASE WHEN #boolean THEN #count WHEN #boolean THEN 1 // #count END
    CASE #count WHEN 1 THEN 'a' ELSE #varchar END
    CASE WHEN #boolean THEN error(concat('no ', #count)) ELSE {a: 1} END
    nullif(#count, #count)
    try(#tinyint + #tinyint)
    CASE WHEN #boolean THEN [] ELSE [{a: #count, b: NULL}, {a: 1, b: [1]}] END`),
  numbers: casesOf(`
    #«${numbers}» «+¦-¦*¦/¦//¦%» #§
    #«bigint¦price¦wide» «+¦*¦%» #«integer¦fraction¦float»
    0.908 * #bigint
    «add¦subtract¦multiply¦divide¦mod¦xor»(#bigint, #integer)
    «-¦+¦abs¦sign¦floor¦ceil¦round¦trunc»(#«tinyint¦bigint¦ubigint¦hugeint¦${decimals}¦float¦double»)
    «@¦ceiling¦isnan¦isinf¦isfinite¦sqrt¦degrees¦radians»(#double)
    «round¦trunc»(#«tinyint¦bigint¦hugeint¦price¦wide¦float¦double», «-2¦1¦3¦400»)
    round(#«bigint¦double», -40)
    round(#double, #count)
    #«tinyint¦integer¦bigint¦ubigint¦hugeint» «&¦|¦<<¦>>» #§
    ~#«${ints}»
    pi()`),
  casts: casesOf(`
    #«boolean¦integer¦bigint¦ubigint¦hugeint¦${decimals}¦float¦double¦numeral¦json»::«${numberTypes}»
    #«${numbers}¦${others}»::«VARCHAR¦JSON»
    TRY_CAST(#«numeral¦double¦json» AS «SMALLINT¦BOOLEAN¦DECIMAL(4,2)»)
    («#bigint + #fraction¦#price * #integer»)::«DOUBLE¦FLOAT::VARCHAR»
    #double::DECIMAL(38,0)
    #numeral::«UUID¦BLOB»
    #timetext::«DATE¦TIME¦TIMESTAMP¦TIMESTAMP_NS¦INTERVAL»
    #«date¦timestamp¦nanos»::«DATE¦TIMESTAMP¦TIMESTAMP_NS»
    #timestamp::TIME
    #jsontext::JSON
    [#«json¦timestamp¦blob¦interval¦double»]::VARCHAR
    {a: #json, 'it''s': #varchar}::VARCHAR
    «CAST¦TRY_CAST»(#«list¦texts¦json» AS «TINYINT[]¦VARCHAR[]¦JSON[]»)
    «CAST¦TRY_CAST»(#struct AS STRUCT("b C" INTEGER, a TINYINT, z DATE))
    «CAST¦TRY_CAST»(#map AS MAP(VARCHAR, TINYINT))`),
  text: casesOf(String.raw`
    «lower¦lcase¦upper¦ucase¦length¦len¦char_length¦character_length¦strlen¦reverse¦trim¦ltrim¦rtrim»(#varchar)
    «ascii¦unicode¦ord¦encode¦hex¦to_hex¦unhex¦from_hex¦from_base64¦url_encode¦url_decode¦md5¦sha1¦sha256»(#varchar)
    «octet_length¦decode¦hex¦base64¦to_base64¦md5»(#blob)
    «lower¦length»(#json)
    hex(#«bigint¦ubigint»)
    chr(#integer)
    #«varchar¦blob¦list» || #§
    concat(#varchar, #count, #price)
    concat_ws(#varchar, #varchar, #count)
    «trim¦ltrim¦rtrim¦string_split¦str_split¦string_to_array¦split¦starts_with¦prefix¦ends_with¦suffix»(#varchar, #varchar)
    «contains¦strpos¦instr¦"position"¦"^@"»(#varchar, #varchar)
    «substring¦substr¦left¦right»(#varchar, #«count¦bigint»)
    substring(#varchar, #«count¦bigint», #§)
    repeat(#varchar, #count)
    «lpad¦rpad»(#varchar, #count, #varchar)
    «replace¦translate»(#varchar, #varchar, #varchar)
    split_part(#varchar, «','¦'X'¦''¦#varchar», «#count¦1¦2¦3¦-1»)
    #varchar[«#count¦#count:#count¦:#count¦#count:»]
    #varchar «¦NOT» «LIKE¦ILIKE» #varchar «¦ESCAPE '\'»
    not_«like¦ilike»_escape(#varchar, #varchar, '\')
    #varchar LIKE '«%a%b%¦_%_¦%_b¦a%c¦%ů_¦%¦__¦%X_X%»'
    «regexp_matches¦regexp_full_match¦regexp_extract¦regexp_extract_all»(#varchar, '«${patterns}»')
    regexp_replace(#varchar, '«${patterns}»', '<\0\\>', 'g')
    regexp_replace(#varchar, '(.)(b)?', «'\2\1'¦#varchar»)
    «regexp_extract¦regexp_extract_all»(#varchar, '(&|^)(\w+)=?(\d)?', «2¦3»)
    regexp_extract(#varchar, 'A(.)', «1¦2¦1, 'i'¦'i'»)
    regexp_matches(#varchar, 'a.B', '«i¦is¦isn¦ic¦l»')
    regexp_matches(#varchar, #varchar)
    #varchar «~¦SIMILAR TO» 'a.'`),
  containers: casesOf(`
    «list_value¦list_pack»(#count, #price)
    {a: #count, b: #list}
    #struct«.a¦['b C']»
    «list_extract¦list_element¦array_extract»(#list, #«count¦bigint»)
    #list[«#count:#count¦:#count¦#count:¦#bigint:#bigint»]
    list_slice(#list, #count, #count)
    «len¦length¦array_length¦list_sort¦array_sort»(#«list¦lists»)
    «list_contains¦array_contains¦list_has¦array_has¦contains»(#list, #count)
    «list_position¦array_position¦list_indexof¦array_indexof»(#list, #count)
    list_contains(#lists, [#double])
    «list_concat¦list_cat¦array_concat¦array_cat»(#list, #list)
    list_append(#list, #count)
    flatten(#lists)
    «list_sum¦list_min¦list_max¦list_count¦list_first¦list_last¦list_reverse»(#list)
    «list_aggregate¦array_aggregate¦array_aggr¦aggregate»([#price, #price], 'SUM')
    list_sum([#measure, #measure, 0.1])
    array_to_string(#«list¦texts», 'é')
    «list_has_any¦array_has_any¦list_has_all¦array_has_all¦"&&"¦"@>"»(#list, #list)
    struct_insert(#struct, z := #count)
    «range¦generate_series»(#count«¦, #count¦, #count, #count»)
    «cardinality¦map_keys¦map_values¦map_entries»(#map)
    «map_extract¦element_at¦map_contains¦map_extract_value»(#map, #varchar)
    map(#texts, #«list¦texts»)
    map_from_entries([#struct, #struct])
    «list_transform¦array_transform¦list_apply¦array_apply¦apply»(#list, lambda x: x + #count)
    «list_filter¦array_filter¦filter»(#list, lambda x, i: x > #count - i)
    list_transform(#list, lambda x, i: list_transform(#list, lambda y, j: [x, i, y, j, #count, #count]))
    list_transform([1, 2], lambda x: list_filter([1, 2], lambda y: x = y))`),
  JSON: casesOf(`
    «json_valid¦json_type¦json_array_length¦json_keys¦json»(#«json¦jsontext»)
    (#json «->¦->>» «'a'¦'0'¦'a b'¦'é'¦''¦0¦-1¦'$'¦'$.a.b[1]'¦'$."a b"'¦'$[#-1]'¦'$[-2]'¦'/a/b/0'¦'/a~1b'¦'/0'¦#varchar¦#count»)
    «json_extract_path¦json_extract_path_text¦json_extract_string¦json_exists¦json_type¦json_array_length¦json_keys»(#jsontext, '$.«a¦a.b»')
    «to_json¦json_quote»(#«varchar¦json¦struct¦price»)
    json_array(#varchar, #json, #double)
    json_object(«'k'¦#varchar», #list, 'é', #price)`),
  times: casesOf(`
    #«date¦time¦timestamp¦interval» «+¦-» #interval
    «#interval + #date¦#interval + #timestamp¦#date + #smallint¦#date - #smallint¦#date + 2000000000¦#count + #date¦#date + #time¦-#interval»
    #«date¦timestamp» - #§
    #interval «*¦/» #«count¦bigint¦measure»
    #count * #interval
    time_bucket(#«width¦interval», #«date¦timestamp»)
    time_bucket(#width, #timestamp, #«timestamp¦width»)
    date_trunc('«${periods}»', #«date¦timestamp»)
    date_diff('«${periods}»', «#date, #date¦#timestamp, #timestamp»)
    «datetrunc('mons',¦datediff('d', #timestamp,¦datepart(CASE WHEN #boolean THEN 'YRS' END,» #timestamp)
    «${dayParts}¦${clockParts}¦dayname¦monthname¦last_day»(#«date¦timestamp»)
    «${clockParts}»(#«time¦interval»)
    «millennium¦century¦decade¦year¦quarter¦month¦day»(#interval)
    date_part(CASE WHEN #boolean THEN 'dow' ELSE 'epoch' END, #timestamp)
    «epoch_us¦epoch_ms¦epoch_ns»(#«date¦time¦timestamp¦timestamptz¦nanos¦interval»)
    «epoch_ms¦make_timestamp¦make_timestamp_ms¦to_hours¦to_minutes¦to_microseconds»(#bigint)
    «to_millennia¦to_centuries¦to_decades¦to_years¦to_quarters¦to_months¦to_weeks¦to_days¦make_date»(#integer)
    «to_timestamp¦to_seconds¦to_milliseconds»(#«double¦measure»)
    make_date(#integer, abs(#count), abs(#count))
    make_time(abs(#count), #count, #measure)
    make_timestamp(2024, 2, abs(#count), 12, abs(#count), #measure)
    strftime(#«date¦timestamp», '${FORMAT}')
    strftime('%H:%M', #timestamp)
    «strptime¦try_strptime»(#timetext, '«%Y-%m-%d¦%y-%-m-%d¦%Y%m%d¦%H:%M¦%I:%M:%S %p¦%Y-%m-%dT%H:%M:%S.%f789Z¦%H:%M:%S.%g»')
    normalized_interval(#interval)`),
};

/** Their results depend on the time zone, which also replaces `ZONE`. */
export const zonedCases = casesOf(`
  #timestamptz «+¦-» #interval
  #timestamptz - #timestamptz
  time_bucket(INTERVAL '«7 seconds¦5 hours¦1 day¦3 days¦1 week¦1 month¦5 months»', #timestamptz, 'ZONE')
  time_bucket(#width, #timestamptz«¦, #timestamptz¦, #width»)
  date_trunc('«${periods}»', #timestamptz)
  date_diff('«year¦quarter¦month¦week¦day¦hour¦minute¦millisecond»', #timestamptz, #timestamptz)
  «century¦decade¦year¦month¦day¦yearweek¦dayofweek¦${clockParts}¦dayname¦last_day»(#timestamptz)
  #«timestamp¦timestamptz» AT TIME ZONE 'ZONE'
  #timestamptz::«DATE¦TIMESTAMP¦VARCHAR¦JSON»
  #«date¦timestamp¦timetext»::TIMESTAMPTZ
  #nanostz::«VARCHAR¦TIMESTAMPTZ»
  #«timestamptz¦timetext»::TIMESTAMPTZ_NS
  strftime(#timestamptz, '${FORMAT}')
  strptime(#timetext, '%Y-%m-%d %H:%M:%S%z')
  try_strptime(upper(strftime(#timestamptz, '%a %A, é %d/%b/%Y:%H:%M:%S %B %z')), '%a %A, É %d/%b/%Y:%H:%M:%S %B %z')`);

/** Libraries differ in the last digits of these. */
export const transcendentalCases = casesOf(`
  «cbrt¦exp¦ln¦log¦log2¦log10¦sin¦cos¦tan¦asin¦acos¦atan¦sinh¦cosh¦tanh»(#double)
  «pow¦power¦"**"¦"^"¦atan2¦log»(#double, #double)`);

/** The queries of Grafana's dashboards, with values in place of their variables. */

export function queriesOf(dashboardJson: string): readonly string[] {
  const queries: string[] = [];
  JSON.parse(dashboardJson, (key, value) => {
    if (key === 'expr' && typeof value === 'string') queries.push(filledIn(value));
    return value;
  });
  return queries;
}

/** Labels that Kubernetes adds when it scrapes match anything. */
function filledIn(query: string): string {
  return query
    .replaceAll(/\[\$\w+\]/g, '[1m]')
    .replaceAll(
      /\b((?:namespace|strimzi|kubernetes|pod|container)\w*)\s*=~?\s*"[^"]*"/g,
      '$1=~".*"',
    )
    .replaceAll(/=~?\s*["']\$[^"']*["']/g, '=~".+"');
}

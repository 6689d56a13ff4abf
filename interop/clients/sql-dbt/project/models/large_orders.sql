select id, country, total from {{ source('shop', 'orders') }} where total > {{ var('least', 10) }}

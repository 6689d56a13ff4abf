{{ config(materialized='materialized_view', meta={'options': {'partitions': 1}}) }}
select country, sum(total) as total from {{ ref('large_orders') }} group by country -- the end

{{ config(materialized=var('whole', 'view')) }}
select sum(total) as total from {{ ref('revenue') }}

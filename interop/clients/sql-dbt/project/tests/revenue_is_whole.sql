select * from {{ ref('whole') }} where total is distinct from (select sum(total) from {{ ref('large_orders') }})

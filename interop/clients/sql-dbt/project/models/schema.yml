sources:
  - name: shop
    schema: public
    tables:
      - name: orders
        config:
          loaded_at_field: _timestamp
          freshness:
            error_after: { count: 1, period: day }
models:
  - name: revenue
    columns:
      - name: country
        data_tests:
          - unique
          - accepted_values:
              arguments:
                values: [CZ, DE]

/** The operators in the result of DuckDB's `json_serialize_plan`, with the properties that matter here. */
import type { BoundExpression } from './bound-expression.ts';

export interface BoundOperator {
  readonly type: string;
  readonly children: readonly BoundOperator[];
  readonly expressions?: readonly BoundExpression[];
  readonly table_index?: number;

  readonly qname?: { readonly path: readonly string[] };
  readonly function_data?: { readonly table?: string };
  readonly names?: readonly string[];
  readonly column_indexes?: readonly { readonly index: number | bigint }[];
  readonly input_table_types?: readonly unknown[];
  readonly projected_input?: readonly number[];
  readonly source_ordinality?: string;

  readonly groups?: readonly BoundExpression[];
  readonly grouping_sets?: readonly (readonly number[])[];
  readonly grouping_functions?: readonly (readonly number[])[];
  readonly distinct_type?: string;
  readonly distinct_targets?: readonly BoundExpression[];

  readonly join_type?: string;
  readonly conditions?: readonly BoundCondition[];
  readonly condition?: BoundExpression;
  readonly duplicate_eliminated_columns?: readonly BoundExpression[];
  readonly left_projection_map?: readonly number[];
  readonly right_projection_map?: readonly number[];
  readonly projection_map?: readonly number[];

  readonly orders?: unknown;
  readonly order_by?: unknown;
  readonly limit_val?: BoundLimit;
  readonly offset_val?: BoundLimit;
  readonly setop_all?: boolean;
  readonly cte_index?: number;
  readonly chunk_types?: readonly unknown[];
  readonly return_types?: readonly unknown[];
  readonly expr_types?: readonly unknown[];
}

/** Without a comparison, `left` is the whole condition, over the columns of both sides. */
interface BoundCondition {
  readonly left: BoundExpression;
  readonly right: BoundExpression | null;
  readonly comparison: string;
}

export interface BoundLimit {
  readonly type: string;
  readonly constant_integer: number | bigint;
}

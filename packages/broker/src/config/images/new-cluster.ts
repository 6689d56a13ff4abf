/** The variables with which the container images format new log directories. */
import { bitnamiSecurity, isForBitnami } from './bitnami.ts';
import { type Surroundings, variableOrFile } from './environment.ts';

/** The id of Apache's image, which the directories of its users have. */
const DEFAULT_CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
const INITIAL_CONTROLLERS = 'KAFKA_INITIAL_CONTROLLERS';
/** Apache's and Confluent's name, and Bitnami's two. */
const idVariables: readonly string[] = ['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID'];

interface ToldCluster {
  readonly clusterId: string | undefined;
  readonly isDefaultClusterId: boolean;
  readonly initialControllers: string | undefined;
  readonly scramUsers: readonly string[];
}

export function describesNewCluster(variable: string): boolean {
  return [...idVariables, INITIAL_CONTROLLERS].includes(variable.replace(/_FILE$/, ''));
}

/** Throws `ConfigError`. */
export function newClusterOf(
  surroundings: Surroundings,
  settings: ReadonlyMap<string, string>,
  { inContainer }: { readonly inContainer: boolean },
): ToldCluster {
  const isBitnami = isForBitnami(surroundings.environment);
  // Each image reads only its own name, so the others can be wrong without harm.
  const names = isBitnami ? [...idVariables.slice(1), 'CLUSTER_ID'] : idVariables;
  const told = names
    .values()
    .map((name) => variableOrFile(surroundings, name)?.trim())
    .find((id) => id !== undefined);
  return {
    clusterId: told ?? (inContainer ? DEFAULT_CLUSTER_ID : undefined),
    isDefaultClusterId: told === undefined && inContainer,
    initialControllers: variableOrFile(surroundings, INITIAL_CONTROLLERS),
    scramUsers: isBitnami ? bitnamiSecurity(surroundings, settings).scramUsers : [],
  };
}

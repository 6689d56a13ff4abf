/** The files that `odradek monitoring export` writes. */
import { alertRules } from './alerts.ts';
import { dashboards } from './dashboards/dashboards.ts';
import { grafanaJson } from './dashboards/grafana.ts';
import { runbooks } from './runbooks.ts';

/** Texts by their paths. `targets` are the `host:port` of the nodes' metrics. */
export function monitoringFiles(
  targets: readonly string[] = ['localhost:9404'],
): ReadonlyMap<string, string> {
  return new Map([
    ['prometheus.yml', prometheusConfig(targets)],
    ['alerts.yml', alertRules()],
    ['runbooks.md', runbookPage()],
    ['keda.yml', KEDA_EXAMPLE],
    ...dashboards.map((each) => [`dashboards/${each.name}.json`, grafanaJson(each)] as const),
  ]);
}

function prometheusConfig(targets: readonly string[]): string {
  return `global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  # One job for each cluster.
  - job_name: odradek
    static_configs:
      - targets: ${JSON.stringify(targets)}
`;
}

function runbookPage(): string {
  const sections = Object.entries(runbooks).map(([problem, { severity, meaning, steps }]) =>
    [
      `## ${problem}`,
      '',
      `**${severity}.** ${meaning}`,
      '',
      ...steps.map((step) => `- ${step}`),
    ].join('\n'),
  );
  const head =
    '# Runbooks\n\nWhat the alerts and the findings of `odradek doctor` mean, and what to do.';
  return `${[head, ...sections].join('\n\n')}\n`;
}

const KEDA_EXAMPLE = `# Runs one consumer for each 1,000 records of lag. KEDA makes a HorizontalPodAutoscaler of it.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: billing
spec:
  scaleTargetRef:
    name: billing
  minReplicaCount: 1
  # More consumers than partitions would be idle.
  maxReplicaCount: 12
  triggers:
    - type: prometheus
      metadata:
        serverAddress: http://prometheus:9090
        query: sum(kafka_consumergroup_lag_sum{consumergroup="billing"})
        threshold: "1000"
`;

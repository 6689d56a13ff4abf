/** Makes the commands that pages show reach the console's cluster. */
import {
  type ConnectionFlags,
  connectedFinding,
  connectedText,
  type Diagnosis,
} from '@odradek/monitoring';
import type { ConsoleOptions } from '../sessions/options.ts';

/** The user's own file. The console never shows credentials, or where it keeps its own. */
const CLIENT_FILE = 'client.properties';

export function connectionOf({ client, loginMechanisms }: ConsoleOptions): ConnectionFlags {
  const isSecured = Boolean(client.tls ?? client.sasl ?? loginMechanisms);
  return {
    'bootstrap-server': [client.bootstrapServers].flat().join(),
    'command-config': isSecured ? CLIENT_FILE : undefined,
  };
}

export function connectedTexts(texts: readonly string[], options: ConsoleOptions): string[] {
  return texts.map((text) => connectedText(text, connectionOf(options)));
}

export function connectedDiagnosis(diagnosis: Diagnosis, options: ConsoleOptions): Diagnosis {
  // A worker's id has no scheme.
  const scheme = options.connect?.url.startsWith('https:') ? 'https' : 'http';
  const findings = diagnosis.findings.map((each) => {
    const finding = connectedFinding(each, connectionOf(options));
    const steps = finding.steps.map((step) => step.replaceAll('--url http:', `--url ${scheme}:`));
    if (steps.some((step) => step.includes(`--command-config ${CLIENT_FILE}`)))
      steps.push(
        `\`${CLIENT_FILE}\` stands for your file with the TLS and login settings of this cluster.`,
      );
    return { ...finding, steps };
  });
  return { ...diagnosis, findings, remarks: connectedTexts(diagnosis.remarks, options) };
}

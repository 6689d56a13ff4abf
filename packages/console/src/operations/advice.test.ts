import assert from 'node:assert/strict';
import test from 'node:test';
import { type Finding, runbooks } from '@odradek/monitoring';
import type { ConsoleOptions } from '../sessions/options.ts';
import { connectedDiagnosis, connectedTexts } from './advice.ts';

const client = { bootstrapServers: ['a:1', 'b:2'] };

function commandsFor(options: ConsoleOptions): string[] {
  const findings = Object.entries(runbooks).map(([problem, runbook]) => ({
    ...runbook,
    problem: problem as Finding['problem'],
    affected: [],
    affectedCount: 0,
  }));
  const diagnosis = {
    findings,
    checked: [],
    notChecked: [],
    undecided: [],
    remarks: ['`odradek doctor`'],
  };
  return JSON.stringify(connectedDiagnosis(diagnosis, options)).match(
    /(?<=`)(odradek |kafka-)[^`]+/g,
  )!;
}

test('every command that connects to brokers names them', () => {
  for (const command of commandsFor({ client }))
    assert.equal(
      command.endsWith(' --bootstrap-server a:1,b:2'),
      !/^odradek (connect|log dump|site (pair|rejoin)|sql|start|streams check)/.test(command),
      command,
    );
  assert.deepEqual(connectedTexts(['Run:\n  odradek topics alter t'], { client }), [
    'Run:\n  odradek topics alter t --bootstrap-server a:1,b:2',
  ]);
});

test("a secured cluster needs the user's settings, and the workers' scheme", () => {
  const commands = commandsFor({
    client,
    loginMechanisms: ['PLAIN'],
    connect: { url: 'https://a:3' },
  });
  for (const start of [
    'odradek quorum --bootstrap-server a:1,b:2',
    'odradek connect status CONNECTOR --url https://WORKER',
  ])
    assert.ok(commands.includes(`${start} --command-config client.properties`), start);
});

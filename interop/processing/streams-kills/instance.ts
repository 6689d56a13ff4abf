/** One instance of the ledger application, with its options as JSON and its version. It stops when its input closes. */
import { KafkaStreams } from '@odradek/streams';
import { ledgerTopology } from '../../../packages/streams/src/testing/ledger.ts';

const streams = new KafkaStreams(
  ledgerTopology(async () => undefined, Number(process.argv[3])),
  {
    ...JSON.parse(process.argv[2] ?? ''),
    onRestore: ({ phase, offset }) => {
      if (phase === 'start' && offset > 0) console.log('continues from a checkpoint');
    },
  },
);
process.stdin.resume().once('end', () => void streams.close());
await streams.run();

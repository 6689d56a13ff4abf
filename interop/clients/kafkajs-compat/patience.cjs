/** KafkaJS's own timeout is 90 seconds. What takes longer than this will not succeed. */
jest.setTimeout(20_000);

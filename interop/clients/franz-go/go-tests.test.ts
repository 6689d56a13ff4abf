import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { readGoTests } from './go-tests.ts';

const output = `=== RUN   TestOne
=== PAUSE TestOne
=== RUN   TestTwo
=== RUN   TestTwo/range
=== CONT  TestOne
    one_test.go:12: it waits
    testConsumer sendErr group=g: an error of another test
=== NAME  TestTwo/range
    two_test.go:7: got 3
        records
--- PASS: TestOne (0.25s)
=== NAME  TestTwo/range
    two_test.go:9: wanted 4
--- FAIL: TestTwo (1.50s)
    --- FAIL: TestTwo/range (1.50s)
    --- PASS: TestTwo/range/static (0.00s)
=== RUN   TestThree
    three_test.go:1: no such listener
--- SKIP: TestThree (0.00s)
FAIL
`;

suite('the output of Go tests', () => {
  test('contains the result of each test and subtest', () => {
    const tests = readGoTests(output);
    assert.deepEqual(
      tests.map(({ name, outcome, seconds }) => [name, outcome, seconds]),
      [
        ['TestOne', 'pass', 0.25],
        ['TestTwo', 'fail', 1.5],
        ['TestTwo/range', 'fail', 1.5],
        ['TestTwo/range/static', 'pass', 0],
        ['TestThree', 'skip', 0],
      ],
    );
  });

  test('assigns each line to the last test that was named', () => {
    const said = new Map(readGoTests(output).map((one) => [one.name, one.said]));
    assert.equal(said.get('TestOne'), 'one_test.go:12: it waits');
    assert.equal(said.get('TestTwo/range'), 'two_test.go:7: got 3 records two_test.go:9: wanted 4');
    assert.equal(said.get('TestThree'), 'three_test.go:1: no such listener');
    assert.equal(said.get('TestTwo'), '');
  });

  test('shows which tests have failed subtests', () => {
    const withParts = readGoTests(output).filter(({ hasFailedParts }) => hasFailedParts);
    assert.deepEqual(
      withParts.map(({ name }) => name),
      ['TestTwo'],
    );
  });
});

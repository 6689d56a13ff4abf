/** The login page. An identity provider sends the browser back here, with its answer in the query. */
import { useEffect } from 'preact/hooks';
import { Field, Form, type Values } from '../components/forms.tsx';
import { Failure, Heading } from '../components/layout.tsx';
import { post } from '../state/api.ts';
import { useTask } from '../state/hooks.ts';

export interface LoginMethods {
  readonly hasPassword: boolean;
  readonly hasOidc: boolean;
}

export function SignIn({ hasPassword, hasOidc }: LoginMethods) {
  const { run, error, isBusy } = useTask();
  useEffect(() => {
    if (new URLSearchParams(location.search).has('state')) run(finishOidc);
  }, []);
  return (
    <main class="card sign-in">
      <p class="brand">
        <img src="icon.svg" alt="" />
        Odradek
      </p>
      <Heading title="Sign in" about="Use your account on the cluster." />
      {hasPassword && (
        <Form label="Sign in" submit={signIn}>
          <Field name="username" label="User name" required />
          <Field name="password" label="Password" type="password" required />
        </Form>
      )}
      {hasOidc && (
        <button type="button" aria-busy={isBusy} onClick={() => run(beginOidc)}>
          Use single sign-on
        </button>
      )}
      <Failure
        error={
          hasPassword || hasOidc
            ? error
            : 'This cluster only accepts tokens. Set console.oidc.issuer.url and console.oidc.client.id.'
        }
      />
    </main>
  );
}

async function signIn(values: Values): Promise<void> {
  await post('signIn', { username: values('username'), password: values('password') });
  location.reload();
}

async function beginOidc(): Promise<void> {
  sessionStorage.setItem('destination', location.hash);
  const response = await post('beginOidc', { redirectUrl: location.origin + location.pathname });
  location.assign((await response.json()).url);
}

async function finishOidc(): Promise<void> {
  const { search, origin, pathname } = location;
  history.replaceState(null, '', origin + pathname + (sessionStorage.getItem('destination') ?? ''));
  await post('finishOidc', { search });
  location.reload();
}

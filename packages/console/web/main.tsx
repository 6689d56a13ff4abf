/** The entry of the page. */
import { render } from 'preact';
import { App } from './shell/app.tsx';

document.documentElement.dataset['theme'] = localStorage.getItem('theme') ?? '';
render(<App />, document.body.appendChild(document.createElement('div')));

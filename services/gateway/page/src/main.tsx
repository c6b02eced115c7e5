import { render } from 'preact';
import { App } from './app.tsx';
import 'uplot/dist/uPlot.min.css';
import './styles/base.css';
import './styles/frame.css';
import './styles/parts.css';
import './styles/sign-in.css';
import './styles/views.css';
import './styles/backbeat.css';
import './styles/reader.css';
import './styles/agent.css';
import './styles/tasks.css';
import './styles/new-work.css';
import './styles/setup.css';

const root = document.getElementById('app');
if (root) render(<App />, root);

import { type PreloadContext } from '../preload.ts';

type MochaEvent = [event: string, test: { title: string; titlePath?: () => string[] }, error?: Error];

/** Mocha takes only one reporter. So the hook listens to the events of the first run in this process, and writes the report itself. */
export function preloadMocha(context: PreloadContext): void {
  const { program, report, titles, fs, hasOption, addOptions, anyOf } = context;
  if (program !== 'mocha') return;
  if (titles.length > 0 && !hasOption(/^(-[fg]$|--f?grep)/)) addOptions(`--grep=${anyOf(titles)}`);
  const { emit } = context.EventEmitter.prototype;
  const results: object[] = [];
  const first: { run?: object } = {};
  context.EventEmitter.prototype.emit = function (...args) {
    const [event, test, error] = args as MochaEvent;
    if (!first.run && event === 'start' && 'suite' in this) {
      first.run = this;
      // Until now, Mocha could have started another process for the tests.
      context.skipChildren();
      // Half a report stays when a test ends the process.
      fs.writeFileSync(report, '{');
    }
    if (this === first.run && (event === 'pass' || event === 'fail'))
      results.push({
        ancestorTitles: test.titlePath ? test.titlePath().slice(0, -1) : [],
        title: test.title,
        status: `${event}ed`,
        failureMessages: error ? [String(error.stack || error.message || error)] : [],
      });
    if (this === first.run && event === 'end')
      fs.writeFileSync(report, JSON.stringify({ testResults: [{ name: '', assertionResults: results }] }));
    return emit.apply(this, args);
  };
}

/** Any Python of a check loads this first, even Python 2. It then gives way to the module that it hides. */
export const SITE_CUSTOMIZE = `import os, sys

def _start():
    folder = os.path.dirname(__file__)
    try:
        if sys.version_info >= (3, 8):
            import _whoosh_coverage
    except Exception:
        pass
    sys.path[:] = [path for path in sys.path if path != folder]
    own = sys.modules.pop('sitecustomize')
    try:
        import sitecustomize
    except ImportError:
        sys.modules['sitecustomize'] = own

_start()
`;

/**
 * Starts coverage.py just before the first measured file runs, so other processes and the start of a runner cost nothing. Two tracers
 * cannot share a process: where the repository starts its own, the hook only listens to what that one saves.
 */
export const HOOK = String.raw`import atexit, functools, os, subprocess, sys, threading, warnings
from _io import FileIO
from _json import encode_basestring_ascii as quote
from posix import getpid

FOLDER = os.path.dirname(__file__)
NOT_EXECUTABLE = r'^\s*(if (\w+\.)?TYPE_CHECKING:|\.\.\.\s*(#.*)?$|@(\w+\.)?overload\b)'
INSTALLED = ('site-packages', 'dist-packages')

# Tests can replace open() and the module os with fakes.
def read(path):
    with FileIO(path) as file:
        return file.read()

CHECKOUT, *PATHS = read(FOLDER + '/paths').decode().split('\0')
NAMES = {path.rpartition('/')[2] for path in PATHS}
loaded, parsers, brought = {}, {}, {}
coverage = own = None
has_started = is_active = False

def record(kind, path='', executable=(), run=()):
    with FileIO('%s/data/%d' % (FOLDER, getpid()), 'a') as file:
        file.write(('["%s",%s,%s,%s]\n' % (kind, quote(path), list(executable), list(run))).encode())

def guarded(function):
    def call(*args, **options):
        try:
            return function(*args, **options)
        except Exception:
            try:
                record('blind')
            except Exception:
                pass
    return call

def run_before(owner, name, listener):
    original = getattr(owner, name)
    @functools.wraps(original)
    def call(*args, **options):
        listener(*args, **options)
        return original(*args, **options)
    setattr(owner, name, call)

def identify(file):
    """Finds the measured file, also for its installed copy."""
    if file.startswith(CHECKOUT) and file[len(CHECKOUT):] in PATHS:
        return file[len(CHECKOUT):]
    parts = file.split('/')
    start = max([index + 1 for index, part in enumerate(parts) if part in INSTALLED] or [-2])
    tail = '/' + '/'.join(parts[start:])
    for path in PATHS:
        if path.rpartition('/')[2] == parts[-1] and os.path.isfile(file) and read(CHECKOUT + path) == read(file):
            if ('/' + path).endswith(tail):
                return path
            record('unseen', path)

def on_event(event, args):
    if event == 'exec':
        on_code(getattr(args[0], 'co_filename', '<'))

@guarded
def on_code(file):
    global is_active, has_started
    name = file.rpartition('/')[2]
    if not is_active and file.endswith('.py') and name not in ('setup.py', 'noxfile.py') and '-packages/' not in file:
        is_active = os.path.abspath(file).startswith(CHECKOUT)
        if is_active:
            record('active')
    path = name in NAMES and identify(os.path.realpath(file))
    if not path:
        return
    loaded[os.path.realpath(file)] = path
    record('open', path)
    if not has_started:
        has_started = True
        with warnings.catch_warnings():
            warnings.simplefilter('ignore')
            start()

def import_coverage():
    from importlib.util import find_spec
    found = find_spec('coverage')
    if found and found.origin:
        if not os.path.exists(os.path.dirname(found.origin) + '/sqldata.py'):
            raise ImportError('too old, or another module of that name')
        return __import__('coverage')
    # The copy for another version of Python works too, with a slower tracer.
    names = ['coverage-3.%d' % sys.version_info[1]] + sorted(os.listdir(FOLDER))
    before = sys.path[:], sys.dont_write_bytecode
    sys.path[:0] = [FOLDER + '/' + name for name in names if name.startswith('coverage-')]
    sys.dont_write_bytecode = False
    try:
        return __import__('coverage')
    finally:
        sys.path[:], sys.dont_write_bytecode = before

def start():
    global coverage, own
    from importlib.util import find_spec
    coverage = import_coverage()
    run_before(coverage.CoverageData, 'add_lines', on_data)
    run_before(coverage.CoverageData, 'add_arcs', on_data)
    os.register_at_fork(after_in_child=reopen)
    if coverage.Coverage.current():
        return
    monitors = sys.version_info >= (3, 12) and coverage.version_info >= (7, 4)
    if not monitors and sys.gettrace():
        return
    if not monitors and threading.active_count() > 1:
        record('blind')
    tails = [''.join('?' if char in '[]*' else char for char in CHECKOUT + path).split('/')[-2:] for path in PATHS]
    include = ['*/%s/%s' % (folder, name) for parent, name in tails for folder in (parent, *INSTALLED)]
    settings = {name: os.environ.pop(name) for name in list(os.environ) if name.startswith('COVERAGE_')}
    try:
        if monitors:
            os.environ['COVERAGE_CORE'] = 'sysmon'
        concurrency = ['thread', 'greenlet'] if not monitors and find_spec('greenlet') else None
        own = coverage.Coverage(data_file=None, config_file=False, include=include, concurrency=concurrency)
        own._warn = lambda *args, slug=None, **options: slug == 'trace-changed' and record('blind')
        own.start()
    finally:
        os.environ.pop('COVERAGE_CORE', None)
        os.environ.update(settings)
        # The tests must not find a package that the repository has not installed.
        if coverage.__file__.startswith(FOLDER):
            brought.update({name: sys.modules.pop(name) for name in list(sys.modules) if name.split('.')[0] == 'coverage'})
    own.is_running = lambda: monitors or sys.gettrace()
    run_before(coverage.Coverage, 'start', give_way)
    run_before(os, '_exit', stop)
    atexit.register(stop)

@guarded
def stop(*args, **options):
    global own
    running, own = own, None
    if not running:
        return
    if not running.is_running():
        record('blind')
    sys.modules.update(brought)
    with warnings.catch_warnings():
        warnings.simplefilter('ignore')
        running.stop()
        data = running.get_data()
        if hasattr(data, 'close'):
            data.close(force=True)

def give_way(other):
    stop()
    reopen()

@guarded
def reopen():
    for path in loaded.values():
        record('open', path)

@guarded
def on_data(data, files):
    for file, found in files.items():
        path = loaded.get(os.path.realpath(file))
        if not path:
            continue
        if path not in parsers:
            with warnings.catch_warnings():
                warnings.simplefilter('ignore')
                parsers[path] = coverage.parser.PythonParser(filename=CHECKOUT + path, exclude=NOT_EXECUTABLE)
                parsers[path].parse_source()
        lines = {line for each in found for line in (each if isinstance(each, tuple) else [each]) if line > 0}
        record('lines', path, parsers[path].statements, parsers[path].translate_lines(lines))

@guarded
def child_variables(args, env):
    """tox and many tests give a child variables of their own."""
    words = [os.fsdecode(word) for word in (args if isinstance(args, (list, tuple)) else [args])]
    is_python = 'python' in words[0] or 'pytest' in words[0]
    if is_active and is_python and {'-I', '-E', '-S'} & set(words[1:3]):
        record('blind')
    variables = os.environ if env is None else env
    path = os.fsdecode(variables.get('PYTHONPATH', ''))
    if FOLDER not in path and (path or is_python or os.path.exists(os.path.dirname(words[0]) + '/../pyvenv.cfg')):
        return {**variables, 'PYTHONPATH': FOLDER + (path and ':' + path)}

@functools.wraps(subprocess.Popen.__init__)
def open_process(self, args, *more, **options):
    env = len(more) < 10 and child_variables(args, options.get('env'))
    open_process.__wrapped__(self, args, *more, **({**options, 'env': env} if env else options))

subprocess.Popen.__init__ = open_process
if 'PATH' in os.environ:
    os.environ['PATH'] = os.environ['PATH'].replace(FOLDER + '/bin:', '')
sys.addaudithook(on_event)
`;

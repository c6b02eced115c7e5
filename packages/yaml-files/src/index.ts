export { code, type Path, type Problem, problemText, type YamlProblem } from './problem.ts';
export { readYaml, type YamlReading } from './read-yaml.ts';
export { parseYaml } from './parse-yaml.ts';

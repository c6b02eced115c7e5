export { delimit as marked } from '@whoosh/stdx';

export { MemoryForge } from './memory-forge.ts';

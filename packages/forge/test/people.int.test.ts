import { testPeople } from './people-conformance.ts';

testPeople(true);

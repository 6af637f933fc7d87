import { testCompatibility } from './compatibility.ts';

testCompatibility('keys');

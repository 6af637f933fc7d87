import { testCompatibility } from './compatibility.ts';

testCompatibility('printed');
testCompatibility('recordings');
testCompatibility('own files');

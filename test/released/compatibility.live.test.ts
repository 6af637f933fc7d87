import { testCompatibility } from './compatibility.ts';

testCompatibility('command line');
testCompatibility('exit codes');
testCompatibility('manifests');
testCompatibility('schema');
testCompatibility('thresholds');

import { testIsKept } from './kept.ts';

testIsKept('command line');
testIsKept('exit codes');
testIsKept('manifests');
testIsKept('schema');
testIsKept('thresholds');

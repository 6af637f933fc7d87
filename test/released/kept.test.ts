import { testIsKept } from './kept.ts';

testIsKept('command line');
testIsKept('exit codes');
testIsKept('printed');
testIsKept('manifests');
testIsKept('schema');
testIsKept('thresholds');
testIsKept('recordings');
testIsKept('own files');

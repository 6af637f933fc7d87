import { testIsKept } from './kept.ts';

testIsKept('printed');
testIsKept('recordings');
testIsKept('own files');

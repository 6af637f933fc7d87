import { requireRecordedRelease } from '../build/released-versions.ts';

// npm runs this before `npm publish`.
await requireRecordedRelease();

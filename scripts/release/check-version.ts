import { requireRecordedRelease } from './released-versions.ts';

// npm runs this before `npm publish`.
await requireRecordedRelease();

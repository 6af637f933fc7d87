import { refuseReusedVersion } from './released-versions.ts';

// npm runs this before `npm publish`.
await refuseReusedVersion();

import { writeFileSync } from 'node:fs';
import { paneList } from '../../src/ui/registry.ts';

// This runs before main.ts, whose references and schemas import the file.

const text = `// \`npm run generate\` writes this file from src/ui/panes/records.ts, so that the config reader need not load the screen.

export const paneIds = ${JSON.stringify(paneList.map(({ id }) => id))} as const;
`;

writeFileSync(new URL('../../src/model/view/pane-ids.ts', import.meta.url), text);

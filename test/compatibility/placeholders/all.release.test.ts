import { regeneratesContracts, regeneratesDefaultRuns } from './pinned.ts';

regeneratesDefaultRuns((all) => all);
regeneratesContracts((all) => all);

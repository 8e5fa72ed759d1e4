import { consensus } from 'pitchpole';
import { group } from '../../kit/jraft/group.ts';
import { hooks } from '../../kit/raft/cluster.ts';
import { registers } from '../../kit/registers.ts';

export default group(consensus({ electionTimeout: '2s', survives: 'power-loss', client: registers, hooks }));

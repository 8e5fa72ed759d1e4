export { default } from '../../kit/patroni/config.ts';

// Each export is a pane, and its name is the pane's id. After a change, run `npm run generate`.

export { alertsPane as advice } from './alerts.tsx';
export {
  fourthChartPane as 'chart-4',
  mainChartPane as chart,
  secondChartPane as 'chart-2',
  thirdChartPane as 'chart-3',
} from './charts.tsx';
export { clusterPane as cluster } from './cluster.tsx';
export { eventsPane as events } from './events.tsx';
export { leadersPane as leaders } from './leaders.tsx';
export { maintenancePane as maintenance } from './maintenance.tsx';
export { membersPane as members } from './members.tsx';
export { writersPane as writers } from './writers-pane.tsx';

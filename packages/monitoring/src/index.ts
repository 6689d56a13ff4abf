/** `@odradek/monitoring`: a diagnosis of a cluster, and files for Prometheus and Grafana. */
export { type DiagnoseOptions, type Diagnosis, diagnose, type Finding } from './doctor/diagnose.ts';
export { monitoringFiles } from './files.ts';

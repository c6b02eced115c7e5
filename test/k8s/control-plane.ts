/** etcd, the API server and the controllers that create pods, on 127.0.0.1. There is no node, so the pods stay pending. */
import { execFile } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '@whoosh/testkit';
import { type ProgramGroup } from './program-group.ts';
import { PROGRAMS } from './programs.ts';

const KUBECTL_TIMEOUT_MS = 60_000;

export interface ControlPlane {
  readonly port: number;
  readonly certificateFile: string;
  /** Runs kubectl as an administrator. Rejects if it fails. */
  readonly kubectl: (...args: string[]) => Promise<string>;
}

export async function startControlPlane(folder: string, group: ProgramGroup): Promise<ControlPlane> {
  const at = (name: string) => join(folder, name);
  const [etcd, peer] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const port = await freePort();
  const token = randomUUID();
  const certificateFile = at('apiserver.crt');
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  await writeFile(at('accounts.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
  await writeFile(at('tokens.csv'), `${token},admin,admin,system:masters\n`);
  const cluster = { server: `https://127.0.0.1:${port}`, 'certificate-authority': certificateFile };
  const config = {
    clusters: [{ name: 'test', cluster }],
    users: [{ name: 'test', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    'current-context': 'test',
  };
  await writeFile(at('kubeconfig'), JSON.stringify(config));
  const kubeconfig = `--kubeconfig=${at('kubeconfig')}`;
  const kubectl = async (...args: string[]) => {
    const options = { env: { HOME: folder }, timeout: KUBECTL_TIMEOUT_MS };
    return (await promisify(execFile)(PROGRAMS.kubectl, [kubeconfig, ...args], options)).stdout;
  };

  await group.start('etcd', {
    file: PROGRAMS.etcd,
    args: [
      `--data-dir=${at('etcd')}`,
      `--listen-client-urls=${etcd}`,
      `--advertise-client-urls=${etcd}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=default=${peer}`,
    ],
  });
  await group.start('API server', {
    file: PROGRAMS.apiServer,
    args: [
      `--etcd-servers=${etcd}`,
      '--bind-address=127.0.0.1',
      '--advertise-address=127.0.0.1',
      '--endpoint-reconciler-type=none',
      `--secure-port=${port}`,
      `--cert-dir=${folder}`,
      `--token-auth-file=${at('tokens.csv')}`,
      '--authorization-mode=RBAC',
      '--service-cluster-ip-range=10.0.0.0/24',
      `--service-account-issuer=${cluster.server}`,
      `--service-account-key-file=${at('accounts.key')}`,
      `--service-account-signing-key-file=${at('accounts.key')}`,
    ],
  });
  await group.until('the API server', () => kubectl('get', '--raw=/readyz'));
  await group.start('controllers', {
    file: PROGRAMS.controllers,
    args: [
      kubeconfig,
      '--secure-port=0',
      '--leader-elect=false',
      '--controllers=serviceaccount,statefulset,deployment,replicaset,job',
    ],
  });
  return { port, certificateFile, kubectl };
}

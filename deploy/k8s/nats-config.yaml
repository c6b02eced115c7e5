# `make gen` writes this file. packages/contracts/src/nats-users has the rules.
apiVersion: v1
kind: ConfigMap
metadata: { name: nats, namespace: backbeat }
data:
  nats-server.conf: |
    port: 4222
    # An acknowledged message is on disk.
    jetstream { sync_interval: always }
    max_payload: 4194304
    # A lost machine does not close its connections. Until they end, NATS sends it calls that another replica could serve.
    # They end after three intervals without an answer. The default interval is two minutes.
    ping_interval: 5s
    ping_max: 2

    accounts {
      WHOOSH {
        jetstream: enabled
        exports = [
          { stream: "backbeat.*.beat", accounts: [ AGENTS ] }
          { stream: "backbeat.*.report", accounts: [ AGENTS ] }
          { stream: "whoosh.v1.agents.opportunity.*", accounts: [ AGENTS ] }
          { stream: "whoosh.v1.agents.team_opportunity.*", accounts: [ AGENTS ] }
          { service: "backbeat.*.claim.*", accounts: [ AGENTS ] }
          { service: "$JS.API.DIRECT.GET.BACKBEAT_BEATS.backbeat.*.beat", accounts: [ AGENTS ] }
        ]
        # The orchestrators close the connections of agents that should not run.
        imports = [
          { service: { account: "$SYS", subject: "$SYS.REQ.SERVER.PING.CONNZ" } }
          { service: { account: "$SYS", subject: "$SYS.REQ.SERVER.*.KICK" } }
        ]
        users = [
          { user: pulse, password: $NATS_PASSWORD_PULSE, permissions: {
              publish: {
                allow: [
                  "backbeat.v1.call.ramp.cancel.*"
                  "backbeat.v1.call.ramp.cancel.*.*"
                  "backbeat.v1.call.tempo.set.*"
                  "backbeat.v1.call.tempo.set.*.*"
                  "backbeat.*.beat"
                  "$JS.API.STREAM.INFO.*"
                  "$SRV.PING.*"
                ]
              }
              subscribe: [
                "backbeat.v1.call.ramp.cancel.*"
                "backbeat.v1.call.ramp.cancel.*.*"
                "backbeat.v1.call.status.get.*"
                "backbeat.v1.call.status.get.*.*"
                "backbeat.v1.call.tempo.set.*"
                "backbeat.v1.call.tempo.set.*.*"
                "backbeat.*.beat"
                "_INBOX_pulse.>"
                "$SRV.*"
                "$SRV.*.pulse"
                "$SRV.*.pulse.*"
              ]
              allow_responses: { max: 1, expires: "1m" }
          } }
          { user: reverb, password: $NATS_PASSWORD_REVERB, permissions: {
              publish: {
                allow: [
                  "backbeat.*.close.*"
                  "backbeat.*.report.store.*"
                  "backbeat.*.checkpoint"
                  "$JS.API.CONSUMER.CREATE.BACKBEAT_BEATS.*.backbeat.*.beat"
                  "$JS.API.CONSUMER.INFO.BACKBEAT_BEATS.*"
                  "$JS.API.CONSUMER.MSG.NEXT.BACKBEAT_BEATS.*"
                  "$JS.API.CONSUMER.DELETE.BACKBEAT_BEATS.*"
                  "$JS.ACK.BACKBEAT_BEATS.*.>"
                  "$JS.API.DIRECT.GET.BACKBEAT_BEATS.backbeat.*.beat"
                  "$JS.API.CONSUMER.CREATE.BACKBEAT_CLAIMS.*.backbeat.*.>"
                  "$JS.API.CONSUMER.INFO.BACKBEAT_CLAIMS.*"
                  "$JS.API.CONSUMER.MSG.NEXT.BACKBEAT_CLAIMS.*"
                  "$JS.API.CONSUMER.DELETE.BACKBEAT_CLAIMS.*"
                  "$JS.ACK.BACKBEAT_CLAIMS.*.>"
                  "$JS.API.STREAM.MSG.GET.BACKBEAT_CLAIMS"
                  "$JS.API.STREAM.PURGE.BACKBEAT_CLAIMS"
                  "$JS.API.CONSUMER.CREATE.BACKBEAT_REPORTS.*.backbeat.*.report.store.*"
                  "$JS.API.CONSUMER.INFO.BACKBEAT_REPORTS.*"
                  "$JS.API.CONSUMER.MSG.NEXT.BACKBEAT_REPORTS.*"
                  "$JS.API.CONSUMER.DELETE.BACKBEAT_REPORTS.*"
                  "$JS.ACK.BACKBEAT_REPORTS.*.>"
                  "$JS.API.STREAM.MSG.GET.BACKBEAT_REPORTS"
                  "$JS.API.STREAM.INFO.*"
                  "$SRV.PING.*"
                ]
              }
              subscribe: [
                "backbeat.v1.call.report.list.*"
                "backbeat.v1.call.report.list.*.*"
                "backbeat.v1.call.reverb.status.*"
                "backbeat.v1.call.reverb.status.*.*"
                "backbeat.v1.call.window.get.*"
                "backbeat.v1.call.window.get.*.*"
                "backbeat.v1.call.window.list.*"
                "backbeat.v1.call.window.list.*.*"
                "backbeat.*.beat"
                "_INBOX_reverb.>"
                "$SRV.*"
                "$SRV.*.reverb"
                "$SRV.*.reverb.*"
              ]
              allow_responses: { max: 1, expires: "1m" }
          } }
          { user: setup, password: $NATS_PASSWORD_SETUP, permissions: {
              publish: {
                allow: [
                  "$JS.API.STREAM.INFO.*"
                  "$JS.API.STREAM.CREATE.*"
                  "$JS.API.STREAM.UPDATE.*"
                  "$JS.API.STREAM.DELETE.*"
                  "$JS.API.STREAM.SNAPSHOT.*"
                  "$JS.API.STREAM.RESTORE.*"
                  "$JS.SNAPSHOT.ACK.>"
                  "$JS.SNAPSHOT.RESTORE.>"
                  "$JS.API.CONSUMER.NAMES.WHOOSH_EVENTS"
                  "$JS.API.CONSUMER.INFO.WHOOSH_EVENTS.*"
                  "$JS.API.CONSUMER.CREATE.WHOOSH_EVENTS.*"
                  "$JS.API.STREAM.MSG.GET.WHOOSH_EVENTS"
                  "whoosh.v1.retry.receiver.*"
                  "$JS.API.CONSUMER.NAMES.BACKBEAT_REPORTS"
                  "$JS.API.CONSUMER.DELETE.BACKBEAT_REPORTS.*"
                ]
              }
              subscribe: [
                "_INBOX_setup.>"
              ]
          } }
          { user: operator, password: $NATS_PASSWORD_OPERATOR, permissions: {
              publish: {
                allow: [
                  "backbeat.*.rotation"
                  "$JS.API.INFO"
                  "$JS.API.STREAM.LIST"
                  "$JS.API.STREAM.NAMES"
                  "$JS.API.STREAM.INFO.*"
                  "$JS.API.STREAM.MSG.GET.*"
                  "$JS.API.CONSUMER.LIST.*"
                  "$JS.API.CONSUMER.NAMES.*"
                  "$JS.API.CONSUMER.INFO.*.*"
                  "$SRV.*"
                  "$SRV.*.*"
                  "$SRV.*.*.*"
                ]
              }
              subscribe: [
                "whoosh.v1.event.>"
                "backbeat.*.beat"
                "backbeat.*.claim.*"
                "backbeat.*.report"
                "whoosh.v1.agents.opportunity.*"
                "whoosh.v1.agents.team_opportunity.*"
                "_INBOX_operator.>"
              ]
          } }
        ]
      }

      # nats-server checks no permission for the subject of a reply. In the account of the services, an agent could
      # purge and delete streams with it. This account has no JetStream.
      AGENTS {
        # nats-server closes the connection of an agent that sends a larger message.
        limits { max_payload: 65536 }
        imports = [
          { stream: { account: WHOOSH, subject: "backbeat.*.beat" } }
          { stream: { account: WHOOSH, subject: "backbeat.*.report" } }
          { stream: { account: WHOOSH, subject: "whoosh.v1.agents.opportunity.*" } }
          { stream: { account: WHOOSH, subject: "whoosh.v1.agents.team_opportunity.*" } }
          { service: { account: WHOOSH, subject: "backbeat.*.claim.*" } }
          { service: { account: WHOOSH, subject: "$JS.API.DIRECT.GET.BACKBEAT_BEATS.backbeat.*.beat" } }
        ]
        users = [
          { user: agent-sim, password: $NATS_PASSWORD_AGENT_SIM, permissions: {
              publish: {
                allow: [
                  "backbeat.*.claim.*"
                  "$JS.API.DIRECT.GET.BACKBEAT_BEATS.backbeat.*.beat"
                ]
              }
              subscribe: [
                "backbeat.*.beat"
                "backbeat.*.report"
                "whoosh.v1.agents.opportunity.*"
                "whoosh.v1.agents.team_opportunity.*"
                "_INBOX_agent-sim.>"
              ]
          } }
        ]
      }

      "$SYS" {
        exports = [
          { service: "$SYS.REQ.SERVER.PING.CONNZ", response_type: stream, accounts: [ WHOOSH ] }
          { service: "$SYS.REQ.SERVER.*.KICK", accounts: [ WHOOSH ] }
        ]
      }
    }

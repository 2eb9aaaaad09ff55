package dev.verdigris.migration;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What a move does with each setting of a Consul agent. Any setting that is missing here is a loss.
///
/// A setting has a key in the configuration files, and a field in the `DebugConfig` of `agent/self`.
/// Some have had several of each.
final class KnownSettings {
  /// A set of keys or fields.
  record Names(Pattern pattern) {
    /// @param names separated by white space. Each includes its members, and `*` matches any text
    static Names of(String names) {
      return new Names(
          Pattern.compile(
              Stream.of(names.strip().split("\\s+"))
                  .map(each -> each.replace(".", "\\.").replace("*", ".*"))
                  .collect(Collectors.joining("|", "(?is)(?:", ")(?:\\..*)?"))));
    }

    boolean contains(String name) {
      return pattern.matcher(name).matches();
    }
  }

  record Group(Names keys, Names fields) {
    Group(String keys, String fields) {
      this(Names.of(keys), Names.of(fields));
    }
  }

  /// A setting that a node does not have.
  ///
  /// @param byDefault Consul's default; empty for zero, false or nothing
  /// @param onNode the value with which an agent behaves like a node, in the same form
  record Lost(
      String key, Group names, String byDefault, String onNode, Loss.Kind kind, String advice) {
    /// A node behaves like an agent with this default.
    Lost withDefault(String value) {
      return withDefault(value, value);
    }

    Lost withDefault(String inConsul, String ofNode) {
      return new Lost(key, names, inConsul, ofNode, kind, advice);
    }

    Lost as(Loss.Kind other) {
      return new Lost(key, names, byDefault, onNode, other, advice);
    }
  }

  private static final String METRICS =
      "Consul's metrics end; set telemetry.prometheus.bind_addr to collect the node's, and"
          + " adapt your alerts";
  private static final String STALE = "a node always answers from its own copy of the catalog";
  private static final String STOP =
      "the instances of a stopped node stay while peers pass their checks, or else for"
          + " discovery.keep_restarting_for; to withdraw them at once, stop it with `verdigris node"
          + " leave`";
  private static final String REMOVAL =
      "set discovery.remove_failed_nodes_after on all nodes, which is 72 hours by default";
  private static final String DETECTION =
      "a node has its own timing for declaring a peer down, which takes a few seconds";

  /// Stands for a behavior that no value gives an agent.
  private static final String UNLIMITED = "unlimited";

  private static final String SOA = "a node's SOA record has Consul's default values";
  private static final String WAIT = "a blocking query waits 5 minutes by default, and at most 10";
  private static final String SIZE = "a request to a node may have 512 KiB";

  /// These take precedence over the groups below.
  static final List<Lost> LOST =
      List.of(
          lost(
                  "watches",
                  "Watches",
                  "run each as a `consul watch` process, which works with a node")
              .as(Loss.Kind.WATCHES),
          lost(
                  "http_config.allow_write_http_from",
                  "AllowWriteHTTPFrom",
                  "limit writes with tokens or a firewall")
              .as(Loss.Kind.WRITE_NETWORKS),
          lost("http_config.block_endpoints", "HTTPBlockEndpoints", "limit access with policies")
              .as(Loss.Kind.BLOCKED_ENDPOINTS),
          lost("http_config.response_headers", "HTTPResponseHeaders", "add them in a proxy")
              .as(Loss.Kind.RESPONSE_HEADERS),
          lost(
                  "enable_agent_tls_for_checks",
                  "*EnableAgentTLSForChecks",
                  "use a script check for a service that needs the agent's certificate or CA")
              .as(Loss.Kind.CHECK_TLS),
          lost("alt_domain", "DNSAltDomain", "use one domain").as(Loss.Kind.ALT_DOMAIN),
          lost("dns_config.a_record_limit", "DNSARecordLimit", "a node sends all records that fit"),
          lost(
                  "dns_config.udp_answer_limit",
                  "DNSUDPAnswerLimit",
                  "a node sends all records that fit")
              .withDefault("3", UNLIMITED),
          lost(
                  "dns_config.enable_truncate",
                  "DNSEnableTruncate",
                  "a node sets the TC bit if records are left out, except for addresses without"
                      + " EDNS")
              .withDefault("false", "true"),
          lost(
                  "dns_config.enable_additional_node_meta_txt",
                  "DNSNodeMetaTXT",
                  "a node sends metadata only in the answer to a TXT query")
              .withDefault("true", "false"),
          lost(
              "dns_config.disable_compression", "DNSDisableCompression", "a node compresses names"),
          lost(
                  "dns_config.recursor_strategy",
                  "DNSRecursorStrategy",
                  "a node does not spread queries over its recursors")
              .withDefault("sequential"),
          lost(
                  "dns_config.recursor_timeout",
                  "DNSRecursorTimeout",
                  "a node tries the next recursor after 2 s, and gives up after 4.5 s")
              .withDefault("2s"),
          lost(
              "dns_config.soa.min_ttl",
              "DNSSOA.Minttl",
              "resolvers will not cache negative answers"),
          lost("dns_config.soa.refresh", "DNSSOA.Refresh", SOA).withDefault("3600"),
          lost("dns_config.soa.retry", "DNSSOA.Retry", SOA).withDefault("600"),
          lost("dns_config.soa.expire", "DNSSOA.Expire", SOA).withDefault("86400"),
          lost("dns_config.allow_stale", "DNSAllowStale", STALE).withDefault("true"),
          lost("dns_config.max_stale", "DNSMaxStale", STALE).withDefault("87600h"),
          // The next two have the defaults of a client agent. Those of a server are like a node.
          lost("leave_on_terminate", "LeaveOnTerm", STOP).withDefault("true", "false"),
          lost("skip_leave_on_interrupt", "SkipLeaveOnInt", STOP).withDefault("false", "true"),
          lost("reconnect_timeout", "ReconnectTimeoutLAN", REMOVAL).withDefault("", "72h"),
          lost("advertise_reconnect_timeout", "AdvertiseReconnectTimeout", REMOVAL)
              .withDefault("", "72h"),
          lost("gossip_lan.probe_interval", "GossipLANProbeInterval", DETECTION).withDefault("1s"),
          lost("gossip_lan.probe_timeout", "GossipLANProbeTimeout", DETECTION).withDefault("500ms"),
          lost("gossip_lan.suspicion_mult", "GossipLANSuspicionMult", DETECTION).withDefault("4"),
          lost(
              "telemetry.prometheus_retention_time",
              "Telemetry.PrometheusRetentionTime Telemetry.PrometheusOpts.Expiration",
              METRICS),
          lost("telemetry.statsd_address", "Telemetry.StatsdAddr", METRICS),
          lost("telemetry.statsite_address", "Telemetry.StatsiteAddr", METRICS),
          lost("telemetry.dogstatsd_addr", "Telemetry.DogstatsdAddr", METRICS),
          lost("telemetry.circonus_api_token", "Telemetry.CirconusAPIToken", METRICS),
          lost("telemetry.circonus_submission_url", "Telemetry.CirconusSubmissionURL", METRICS),
          lost(
              "ui ui_dir ui_config.enabled ui_config.dir",
              "EnableUI UIDir UIConfig.Enabled UIConfig.Dir",
              "use the web console"),
          lost("default_query_time", "DefaultQueryTime", WAIT).withDefault("5m"),
          lost("max_query_time", "MaxQueryTime", WAIT).withDefault("10m"),
          lost("limits.kv_max_value_size", "KVMaxValueSize", SIZE).withDefault("524288"),
          lost("limits.txn_max_req_len", "TxnMaxReqLen", SIZE).withDefault("524288"),
          lost(
              "http_config.max_header_bytes",
              "HTTPMaxHeaderBytes",
              "a node accepts 16 KiB of headers"),
          lost("check_output_max_size", "CheckOutputMaxSize", "a node has a fixed limit")
              .withDefault("4096"),
          lost(
              "discard_check_output",
              "DiscardCheckOutput",
              "every node will store and show the output of checks"),
          lost(
              "enable_script_checks",
              "EnableRemoteScriptChecks",
              "a node runs the scripts in files, and rejects those in requests"),
          lost("disable_remote_exec", "DisableRemoteExec", "`consul exec` does not work")
              .withDefault("true"),
          lost("node_id", "", "a node derives its ID from its name"));

  /// The node gets these, or [MoveCheck] reports the values that it cannot get.
  static final Group CARRIED =
      new Group(
          """
          node_name datacenter node_meta advertise_addr advertise_addr_wan translate_wan_addrs
          client_addr addresses.dns addresses.http addresses.https ports.dns ports.http ports.https
          domain recursors dns_config.only_passing dns_config.service_ttl dns_config.node_ttl
          enable_local_script_checks
          acl.enabled acl.default_policy acl.tokens.default acl_default_policy acl_token
          ca_file ca_path cert_file key_file verify_incoming verify_incoming_https
          tls.*.ca_file tls.*.ca_path tls.*.cert_file tls.*.key_file tls.*.verify_incoming
          """,
          """
          NodeName Datacenter NodeMeta AdvertiseAddrLAN AdvertiseAddrWAN TranslateWANAddrs
          TaggedAddresses.lan* TaggedAddresses.wan*
          ClientAddrs DNSAddrs HTTPAddrs HTTPSAddrs DNSPort HTTPPort HTTPSPort
          DNSDomain DNSRecursors DNSOnlyPassing DNSServiceTTL DNSNodeTTL
          Services Checks EnableLocalScriptChecks ACLsEnabled ACLDefaultPolicy
          CAFile CAPath CertFile VerifyIncoming VerifyIncomingHTTPS
          TLS.HTTPS.CAFile TLS.HTTPS.CAPath TLS.HTTPS.CertFile TLS.HTTPS.VerifyIncoming
          """);

  /// No client depends on these.
  static final List<Group> HARMLESS =
      List.of(
          // The agent's process and log.
          new Group(
              """
              data_dir pid_file log_* enable_syslog syslog_facility enable_debug auto_reload_config
              disable_update_check disable_anonymous_signature disable_host_node_id license_path reporting
              """,
              """
              DataDir PidFile Log* EnableSyslog SyslogFacility EnableDebug AutoReloadConfig* DevMode
              DisableUpdateCheck DisableAnonymousSignature DisableHostNodeID NodeID Reporting
              Version* Revision BuildDate Cloud.NodeID Cloud.NodeName
              """),
          // Gossip, Raft and RPC between agents.
          new Group(
              """
              server bootstrap bootstrap_expect non_voting_server read_replica server_rejoin_age_max
              bind_addr serf_* ports.serf_* ports.server gossip_* protocol encrypt* disable_keyring_file
              retry_* start_join* rejoin_after_leave
              reconnect_timeout_wan disable_coordinates segment segments
              primary_* autopilot raft_* performance rpc check_update_interval
              """,
              """
              ServerMode Bootstrap BootstrapExpect NonVotingServer ReadReplica ServerRejoinAgeMax
              BindAddr Serf* ServerPort Gossip* Encrypt* StaticRuntimeConfig.Encrypt* DisableKeyringFile
              RetryJoin* StartJoin* RejoinAfterLeave LeaveDrainTime
              ReconnectTimeoutWAN DisableCoordinates SyncCoordinate* ConsulCoordinate* Segment*
              Primary* Autopilot* Raft* ConsulRaft* ConsulServerHealthInterval RPC*
              AEInterval CheckUpdateInterval CheckReapInterval CheckDeregisterIntervalMin
              """),
          // The credentials that agents use with each other.
          new Group(
              """
              *verify_outgoing *verify_server_hostname verify_incoming_rpc server_name tls.internal_rpc
              auto_encrypt auto_config acl.tokens acl.enable_token_* acl_*_token acl_datacenter
              enable_acl_replication
              """,
              """
              *VerifyOutgoing *VerifyServerHostname VerifyIncomingRPC ServerName TLS.InternalRPC
              TLS.AutoTLS TLS.Domain TLS.NodeName TLS.ServerName TLS.ServerMode AutoEncrypt* AutoConfig
              ACLTokens ACLTokenReplication ACLEnableTokenPersistence ACLDatacenter ACLEnforceVersion8
              """),
          // Caches and limits that protect the servers. A node answers from its own memory.
          new Group(
              """
              cache use_streaming_backend discovery_max_stale http_config.use_cache
              dns_config.use_cache dns_config.cache_max_age
              acl.*_ttl acl.down_policy acl_ttl acl_down_policy
              limits.rpc_* limits.request_limits limits.http_max_conns_per_client limits.https_handshake_timeout
              http_config.*_timeout
              """,
              """
              Cache UseStreamingBackend DiscoveryMaxStale HTTPUseCache DNSUseCache DNSCacheMaxAge
              ACL*TTL ACLDownPolicy ACLResolverSettings RequestLimits* HTTPMaxConnsPerClient HTTP*Timeout
              """),
          // With a value other than the default, the agent behaves more like a node.
          new Group(
              "disable_http_unprintable_char_filter disable_kv_key_validation",
              "DisableHTTPUnprintableCharFilter DisableKVKeyValidation"),
          // Options of a feature that is a loss of its own if it is in use.
          new Group(
              """
              connect peering xds config_entries enable_central_service_config default_intention_policy
              ports.grpc* addresses.grpc* tls.grpc ports.*_min_port ports.*_max_port session_ttl_min
              ui_config ui_content_path unix_sockets acl.enable_key_list_policy acl_enable_key_list_policy
              *tls_min_version *tls_cipher_suites tls_prefer_server_cipher_suites
              telemetry.disable_* telemetry.enable_host_metrics telemetry.metrics_prefix telemetry.*filter*
              telemetry.dogstatsd_tags telemetry.circonus_* telemetry.retry_failed_connection
              """,
              """
              Connect* Peering* *XDS* ConfigEntryBootstrap EnableCentralServiceConfig DefaultIntentionPolicy
              GRPC* TLS.GRPC Expose*Port LocalProxyConfigResyncInterval SessionTTLMin
              UIConfig UIContentPath UnixSocket* ACLEnableKeyListPolicy *TLSMinVersion *CipherSuites
              Telemetry.Disable* Telemetry.EnableHostMetrics Telemetry.*Prefix* Telemetry.FilterDefault
              Telemetry.DogstatsdTags Telemetry.Circonus* Telemetry.RetryFailed* Telemetry.PrometheusOpts
              """));

  private KnownSettings() {}

  /// @param keys the first one names the setting
  private static Lost lost(String keys, String fields, String advice) {
    return new Lost(
        keys.split(" ", 2)[0], new Group(keys, fields), "", "", Loss.Kind.SETTING, advice);
  }
}

/** Made by scripts/postgres-reference.ts from PostgreSQL 15. See NOTICE. */

export const pgSettings: string = `"name","setting","unit","category","context","vartype","enumvals"
"allow_in_place_tablespaces","off",null,"Developer Options","superuser","bool",null
"allow_system_table_mods","off",null,"Developer Options","superuser","bool",null
"application_name","",null,"Reporting and Logging / What to Log","user","string",null
"archive_cleanup_command","",null,"Write-Ahead Log / Archive Recovery","sighup","string",null
"archive_command","",null,"Write-Ahead Log / Archiving","sighup","string",null
"archive_library","",null,"Write-Ahead Log / Archiving","sighup","string",null
"archive_mode","off",null,"Write-Ahead Log / Archiving","postmaster","enum",["always","on","off"]
"archive_timeout","0","s","Write-Ahead Log / Archiving","sighup","integer",null
"array_nulls","on",null,"Version and Platform Compatibility / Previous PostgreSQL Versions","user","bool",null
"authentication_timeout","60","s","Connections and Authentication / Authentication","sighup","integer",null
"autovacuum","on",null,"Autovacuum","sighup","bool",null
"autovacuum_analyze_scale_factor","0.1",null,"Autovacuum","sighup","real",null
"autovacuum_analyze_threshold","50",null,"Autovacuum","sighup","integer",null
"autovacuum_freeze_max_age","200000000",null,"Autovacuum","postmaster","integer",null
"autovacuum_max_workers","3",null,"Autovacuum","postmaster","integer",null
"autovacuum_multixact_freeze_max_age","400000000",null,"Autovacuum","postmaster","integer",null
"autovacuum_naptime","60","s","Autovacuum","sighup","integer",null
"autovacuum_vacuum_cost_delay","2","ms","Autovacuum","sighup","real",null
"autovacuum_vacuum_cost_limit","-1",null,"Autovacuum","sighup","integer",null
"autovacuum_vacuum_insert_scale_factor","0.2",null,"Autovacuum","sighup","real",null
"autovacuum_vacuum_insert_threshold","1000",null,"Autovacuum","sighup","integer",null
"autovacuum_vacuum_scale_factor","0.2",null,"Autovacuum","sighup","real",null
"autovacuum_vacuum_threshold","50",null,"Autovacuum","sighup","integer",null
"autovacuum_work_mem","-1","kB","Resource Usage / Memory","sighup","integer",null
"backend_flush_after","0","8kB","Resource Usage / Asynchronous Behavior","user","integer",null
"backslash_quote","safe_encoding",null,"Version and Platform Compatibility / Previous PostgreSQL Versions","user","enum",["safe_encoding","on","off"]
"backtrace_functions","",null,"Developer Options","superuser","string",null
"bgwriter_delay","200","ms","Resource Usage / Background Writer","sighup","integer",null
"bgwriter_flush_after","64","8kB","Resource Usage / Background Writer","sighup","integer",null
"bgwriter_lru_maxpages","100",null,"Resource Usage / Background Writer","sighup","integer",null
"bgwriter_lru_multiplier","2",null,"Resource Usage / Background Writer","sighup","real",null
"block_size","8192",null,"Preset Options","internal","integer",null
"bonjour","off",null,"Connections and Authentication / Connection Settings","postmaster","bool",null
"bonjour_name","",null,"Connections and Authentication / Connection Settings","postmaster","string",null
"bytea_output","hex",null,"Client Connection Defaults / Statement Behavior","user","enum",["escape","hex"]
"check_function_bodies","on",null,"Client Connection Defaults / Statement Behavior","user","bool",null
"checkpoint_completion_target","0.9",null,"Write-Ahead Log / Checkpoints","sighup","real",null
"checkpoint_flush_after","32","8kB","Write-Ahead Log / Checkpoints","sighup","integer",null
"checkpoint_timeout","300","s","Write-Ahead Log / Checkpoints","sighup","integer",null
"checkpoint_warning","30","s","Write-Ahead Log / Checkpoints","sighup","integer",null
"client_connection_check_interval","0","ms","Connections and Authentication / Connection Settings","user","integer",null
"client_encoding","SQL_ASCII",null,"Client Connection Defaults / Locale and Formatting","user","string",null
"client_min_messages","notice",null,"Client Connection Defaults / Statement Behavior","user","enum",["debug5","debug4","debug3","debug2","debug1","log","notice","warning","error"]
"cluster_name","",null,"Reporting and Logging / Process Title","postmaster","string",null
"commit_delay","0",null,"Write-Ahead Log / Settings","superuser","integer",null
"commit_siblings","5",null,"Write-Ahead Log / Settings","user","integer",null
"compute_query_id","auto",null,"Statistics / Monitoring","superuser","enum",["auto","regress","on","off"]
"constraint_exclusion","partition",null,"Query Tuning / Other Planner Options","user","enum",["partition","on","off"]
"cpu_index_tuple_cost","0.005",null,"Query Tuning / Planner Cost Constants","user","real",null
"cpu_operator_cost","0.0025",null,"Query Tuning / Planner Cost Constants","user","real",null
"cpu_tuple_cost","0.01",null,"Query Tuning / Planner Cost Constants","user","real",null
"cursor_tuple_fraction","0.1",null,"Query Tuning / Other Planner Options","user","real",null
"data_checksums","off",null,"Preset Options","internal","bool",null
"data_directory_mode","448",null,"Preset Options","internal","integer",null
"data_sync_retry","off",null,"Error Handling","postmaster","bool",null
"DateStyle","ISO, MDY",null,"Client Connection Defaults / Locale and Formatting","user","string",null
"db_user_namespace","off",null,"Connections and Authentication / Authentication","sighup","bool",null
"deadlock_timeout","1000","ms","Lock Management","superuser","integer",null
"debug_assertions","off",null,"Preset Options","internal","bool",null
"debug_discard_caches","0",null,"Developer Options","superuser","integer",null
"debug_pretty_print","on",null,"Reporting and Logging / What to Log","user","bool",null
"debug_print_parse","off",null,"Reporting and Logging / What to Log","user","bool",null
"debug_print_plan","off",null,"Reporting and Logging / What to Log","user","bool",null
"debug_print_rewritten","off",null,"Reporting and Logging / What to Log","user","bool",null
"default_statistics_target","100",null,"Query Tuning / Other Planner Options","user","integer",null
"default_table_access_method","heap",null,"Client Connection Defaults / Statement Behavior","user","string",null
"default_tablespace","",null,"Client Connection Defaults / Statement Behavior","user","string",null
"default_text_search_config","pg_catalog.simple",null,"Client Connection Defaults / Locale and Formatting","user","string",null
"default_toast_compression","pglz",null,"Client Connection Defaults / Statement Behavior","user","enum",["pglz","lz4"]
"default_transaction_deferrable","off",null,"Client Connection Defaults / Statement Behavior","user","bool",null
"default_transaction_isolation","read committed",null,"Client Connection Defaults / Statement Behavior","user","enum",["serializable","repeatable read","read committed","read uncommitted"]
"default_transaction_read_only","off",null,"Client Connection Defaults / Statement Behavior","user","bool",null
"dynamic_shared_memory_type","posix",null,"Resource Usage / Memory","postmaster","enum",["posix","sysv","mmap"]
"effective_cache_size","524288","8kB","Query Tuning / Planner Cost Constants","user","integer",null
"effective_io_concurrency","1",null,"Resource Usage / Asynchronous Behavior","user","integer",null
"enable_async_append","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_bitmapscan","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_gathermerge","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_hashagg","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_hashjoin","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_incremental_sort","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_indexonlyscan","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_indexscan","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_material","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_memoize","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_mergejoin","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_nestloop","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_parallel_append","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_parallel_hash","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_partition_pruning","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_partitionwise_aggregate","off",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_partitionwise_join","off",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_seqscan","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_sort","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"enable_tidscan","on",null,"Query Tuning / Planner Method Configuration","user","bool",null
"escape_string_warning","on",null,"Version and Platform Compatibility / Previous PostgreSQL Versions","user","bool",null
"event_source","PostgreSQL",null,"Reporting and Logging / Where to Log","postmaster","string",null
"exit_on_error","off",null,"Error Handling","user","bool",null
"extra_float_digits","1",null,"Client Connection Defaults / Locale and Formatting","user","integer",null
"force_parallel_mode","off",null,"Developer Options","user","enum",["off","on","regress"]
"from_collapse_limit","8",null,"Query Tuning / Other Planner Options","user","integer",null
"fsync","on",null,"Write-Ahead Log / Settings","sighup","bool",null
"full_page_writes","on",null,"Write-Ahead Log / Settings","sighup","bool",null
"geqo","on",null,"Query Tuning / Genetic Query Optimizer","user","bool",null
"geqo_effort","5",null,"Query Tuning / Genetic Query Optimizer","user","integer",null
"geqo_generations","0",null,"Query Tuning / Genetic Query Optimizer","user","integer",null
"geqo_pool_size","0",null,"Query Tuning / Genetic Query Optimizer","user","integer",null
"geqo_seed","0",null,"Query Tuning / Genetic Query Optimizer","user","real",null
"geqo_selection_bias","2",null,"Query Tuning / Genetic Query Optimizer","user","real",null
"geqo_threshold","12",null,"Query Tuning / Genetic Query Optimizer","user","integer",null
"gin_fuzzy_search_limit","0",null,"Client Connection Defaults / Other Defaults","user","integer",null
"gin_pending_list_limit","4096","kB","Client Connection Defaults / Statement Behavior","user","integer",null
"hash_mem_multiplier","2",null,"Resource Usage / Memory","user","real",null
"hot_standby","on",null,"Replication / Standby Servers","postmaster","bool",null
"hot_standby_feedback","off",null,"Replication / Standby Servers","sighup","bool",null
"huge_page_size","0","kB","Resource Usage / Memory","postmaster","integer",null
"huge_pages","try",null,"Resource Usage / Memory","postmaster","enum",["off","on","try"]
"idle_in_transaction_session_timeout","0","ms","Client Connection Defaults / Statement Behavior","user","integer",null
"idle_session_timeout","0","ms","Client Connection Defaults / Statement Behavior","user","integer",null
"ignore_checksum_failure","off",null,"Developer Options","superuser","bool",null
"ignore_invalid_pages","off",null,"Developer Options","postmaster","bool",null
"ignore_system_indexes","off",null,"Developer Options","backend","bool",null
"in_hot_standby","off",null,"Preset Options","internal","bool",null
"integer_datetimes","on",null,"Preset Options","internal","bool",null
"IntervalStyle","postgres",null,"Client Connection Defaults / Locale and Formatting","user","enum",["postgres","postgres_verbose","sql_standard","iso_8601"]
"jit","on",null,"Query Tuning / Other Planner Options","user","bool",null
"jit_above_cost","100000",null,"Query Tuning / Planner Cost Constants","user","real",null
"jit_debugging_support","off",null,"Developer Options","superuser-backend","bool",null
"jit_dump_bitcode","off",null,"Developer Options","superuser","bool",null
"jit_expressions","on",null,"Developer Options","user","bool",null
"jit_inline_above_cost","500000",null,"Query Tuning / Planner Cost Constants","user","real",null
"jit_optimize_above_cost","500000",null,"Query Tuning / Planner Cost Constants","user","real",null
"jit_profiling_support","off",null,"Developer Options","superuser-backend","bool",null
"jit_tuple_deforming","on",null,"Developer Options","user","bool",null
"join_collapse_limit","8",null,"Query Tuning / Other Planner Options","user","integer",null
"krb_caseins_users","off",null,"Connections and Authentication / Authentication","sighup","bool",null
"lc_collate","C",null,"Preset Options","internal","string",null
"lc_ctype","C",null,"Preset Options","internal","string",null
"lc_messages","",null,"Client Connection Defaults / Locale and Formatting","superuser","string",null
"lc_monetary","C",null,"Client Connection Defaults / Locale and Formatting","user","string",null
"lc_numeric","C",null,"Client Connection Defaults / Locale and Formatting","user","string",null
"lc_time","C",null,"Client Connection Defaults / Locale and Formatting","user","string",null
"listen_addresses","localhost",null,"Connections and Authentication / Connection Settings","postmaster","string",null
"lo_compat_privileges","off",null,"Version and Platform Compatibility / Previous PostgreSQL Versions","superuser","bool",null
"local_preload_libraries","",null,"Client Connection Defaults / Shared Library Preloading","user","string",null
"lock_timeout","0","ms","Client Connection Defaults / Statement Behavior","user","integer",null
"log_autovacuum_min_duration","600000","ms","Reporting and Logging / What to Log","sighup","integer",null
"log_checkpoints","on",null,"Reporting and Logging / What to Log","sighup","bool",null
"log_connections","off",null,"Reporting and Logging / What to Log","superuser-backend","bool",null
"log_destination","stderr",null,"Reporting and Logging / Where to Log","sighup","string",null
"log_disconnections","off",null,"Reporting and Logging / What to Log","superuser-backend","bool",null
"log_duration","off",null,"Reporting and Logging / What to Log","superuser","bool",null
"log_error_verbosity","default",null,"Reporting and Logging / What to Log","superuser","enum",["terse","default","verbose"]
"log_executor_stats","off",null,"Statistics / Monitoring","superuser","bool",null
"log_file_mode","384",null,"Reporting and Logging / Where to Log","sighup","integer",null
"log_hostname","off",null,"Reporting and Logging / What to Log","sighup","bool",null
"log_line_prefix","%m [%p] ",null,"Reporting and Logging / What to Log","sighup","string",null
"log_lock_waits","off",null,"Reporting and Logging / What to Log","superuser","bool",null
"log_min_duration_sample","-1","ms","Reporting and Logging / When to Log","superuser","integer",null
"log_min_duration_statement","-1","ms","Reporting and Logging / When to Log","superuser","integer",null
"log_min_error_statement","error",null,"Reporting and Logging / When to Log","superuser","enum",["debug5","debug4","debug3","debug2","debug1","info","notice","warning","error","log","fatal","panic"]
"log_min_messages","warning",null,"Reporting and Logging / When to Log","superuser","enum",["debug5","debug4","debug3","debug2","debug1","info","notice","warning","error","log","fatal","panic"]
"log_parameter_max_length","-1","B","Reporting and Logging / What to Log","superuser","integer",null
"log_parameter_max_length_on_error","0","B","Reporting and Logging / What to Log","user","integer",null
"log_parser_stats","off",null,"Statistics / Monitoring","superuser","bool",null
"log_planner_stats","off",null,"Statistics / Monitoring","superuser","bool",null
"log_recovery_conflict_waits","off",null,"Reporting and Logging / What to Log","sighup","bool",null
"log_replication_commands","off",null,"Reporting and Logging / What to Log","superuser","bool",null
"log_rotation_age","1440","min","Reporting and Logging / Where to Log","sighup","integer",null
"log_rotation_size","10240","kB","Reporting and Logging / Where to Log","sighup","integer",null
"log_startup_progress_interval","10000","ms","Reporting and Logging / When to Log","sighup","integer",null
"log_statement","none",null,"Reporting and Logging / What to Log","superuser","enum",["none","ddl","mod","all"]
"log_statement_sample_rate","1",null,"Reporting and Logging / When to Log","superuser","real",null
"log_statement_stats","off",null,"Statistics / Monitoring","superuser","bool",null
"log_temp_files","-1","kB","Reporting and Logging / What to Log","superuser","integer",null
"log_timezone","GMT",null,"Reporting and Logging / What to Log","sighup","string",null
"log_transaction_sample_rate","0",null,"Reporting and Logging / When to Log","superuser","real",null
"log_truncate_on_rotation","off",null,"Reporting and Logging / Where to Log","sighup","bool",null
"logging_collector","off",null,"Reporting and Logging / Where to Log","postmaster","bool",null
"logical_decoding_work_mem","65536","kB","Resource Usage / Memory","user","integer",null
"maintenance_io_concurrency","10",null,"Resource Usage / Asynchronous Behavior","user","integer",null
"maintenance_work_mem","65536","kB","Resource Usage / Memory","user","integer",null
"max_connections","100",null,"Connections and Authentication / Connection Settings","postmaster","integer",null
"max_files_per_process","1000",null,"Resource Usage / Kernel Resources","postmaster","integer",null
"max_function_args","100",null,"Preset Options","internal","integer",null
"max_identifier_length","63",null,"Preset Options","internal","integer",null
"max_index_keys","32",null,"Preset Options","internal","integer",null
"max_locks_per_transaction","64",null,"Lock Management","postmaster","integer",null
"max_logical_replication_workers","4",null,"Replication / Subscribers","postmaster","integer",null
"max_parallel_maintenance_workers","2",null,"Resource Usage / Asynchronous Behavior","user","integer",null
"max_parallel_workers","8",null,"Resource Usage / Asynchronous Behavior","user","integer",null
"max_parallel_workers_per_gather","2",null,"Resource Usage / Asynchronous Behavior","user","integer",null
"max_pred_locks_per_page","2",null,"Lock Management","sighup","integer",null
"max_pred_locks_per_relation","-2",null,"Lock Management","sighup","integer",null
"max_pred_locks_per_transaction","64",null,"Lock Management","postmaster","integer",null
"max_prepared_transactions","0",null,"Resource Usage / Memory","postmaster","integer",null
"max_replication_slots","10",null,"Replication / Sending Servers","postmaster","integer",null
"max_slot_wal_keep_size","-1","MB","Replication / Sending Servers","sighup","integer",null
"max_stack_depth","100","kB","Resource Usage / Memory","superuser","integer",null
"max_standby_archive_delay","30000","ms","Replication / Standby Servers","sighup","integer",null
"max_standby_streaming_delay","30000","ms","Replication / Standby Servers","sighup","integer",null
"max_sync_workers_per_subscription","2",null,"Replication / Subscribers","sighup","integer",null
"max_wal_senders","10",null,"Replication / Sending Servers","postmaster","integer",null
"max_wal_size","1024","MB","Write-Ahead Log / Checkpoints","sighup","integer",null
"max_worker_processes","8",null,"Resource Usage / Asynchronous Behavior","postmaster","integer",null
"min_dynamic_shared_memory","0","MB","Resource Usage / Memory","postmaster","integer",null
"min_parallel_index_scan_size","64","8kB","Query Tuning / Planner Cost Constants","user","integer",null
"min_parallel_table_scan_size","1024","8kB","Query Tuning / Planner Cost Constants","user","integer",null
"min_wal_size","80","MB","Write-Ahead Log / Checkpoints","sighup","integer",null
"old_snapshot_threshold","-1","min","Resource Usage / Asynchronous Behavior","postmaster","integer",null
"parallel_leader_participation","on",null,"Resource Usage / Asynchronous Behavior","user","bool",null
"parallel_setup_cost","1000",null,"Query Tuning / Planner Cost Constants","user","real",null
"parallel_tuple_cost","0.1",null,"Query Tuning / Planner Cost Constants","user","real",null
"password_encryption","scram-sha-256",null,"Connections and Authentication / Authentication","user","enum",["md5","scram-sha-256"]
"plan_cache_mode","auto",null,"Query Tuning / Other Planner Options","user","enum",["auto","force_generic_plan","force_custom_plan"]
"port","5432",null,"Connections and Authentication / Connection Settings","postmaster","integer",null
"post_auth_delay","0","s","Developer Options","backend","integer",null
"pre_auth_delay","0","s","Developer Options","sighup","integer",null
"primary_slot_name","",null,"Replication / Standby Servers","sighup","string",null
"promote_trigger_file","",null,"Replication / Standby Servers","sighup","string",null
"quote_all_identifiers","off",null,"Version and Platform Compatibility / Previous PostgreSQL Versions","user","bool",null
"random_page_cost","4",null,"Query Tuning / Planner Cost Constants","user","real",null
"recovery_end_command","",null,"Write-Ahead Log / Archive Recovery","sighup","string",null
"recovery_init_sync_method","fsync",null,"Error Handling","sighup","enum",["fsync","syncfs"]
"recovery_min_apply_delay","0","ms","Replication / Standby Servers","sighup","integer",null
"recovery_prefetch","try",null,"Write-Ahead Log / Recovery","sighup","enum",["off","on","try"]
"recovery_target","",null,"Write-Ahead Log / Recovery Target","postmaster","string",null
"recovery_target_action","pause",null,"Write-Ahead Log / Recovery Target","postmaster","enum",["pause","promote","shutdown"]
"recovery_target_inclusive","on",null,"Write-Ahead Log / Recovery Target","postmaster","bool",null
"recovery_target_lsn","",null,"Write-Ahead Log / Recovery Target","postmaster","string",null
"recovery_target_name","",null,"Write-Ahead Log / Recovery Target","postmaster","string",null
"recovery_target_time","",null,"Write-Ahead Log / Recovery Target","postmaster","string",null
"recovery_target_timeline","latest",null,"Write-Ahead Log / Recovery Target","postmaster","string",null
"recovery_target_xid","",null,"Write-Ahead Log / Recovery Target","postmaster","string",null
"recursive_worktable_factor","10",null,"Query Tuning / Other Planner Options","user","real",null
"remove_temp_files_after_crash","on",null,"Developer Options","sighup","bool",null
"restart_after_crash","on",null,"Error Handling","sighup","bool",null
"restore_command","",null,"Write-Ahead Log / Archive Recovery","sighup","string",null
"restrict_nonsystem_relation_kind","",null,"Client Connection Defaults / Statement Behavior","user","string",null
"row_security","on",null,"Client Connection Defaults / Statement Behavior","user","bool",null
"search_path","\\"$user\\", public",null,"Client Connection Defaults / Statement Behavior","user","string",null
"segment_size","131072","8kB","Preset Options","internal","integer",null
"seq_page_cost","1",null,"Query Tuning / Planner Cost Constants","user","real",null
"server_encoding","SQL_ASCII",null,"Preset Options","internal","string",null
"server_version","15.18 (Debian 15.18-0+deb12u1)",null,"Preset Options","internal","string",null
"server_version_num","150018",null,"Preset Options","internal","integer",null
"session_replication_role","origin",null,"Client Connection Defaults / Statement Behavior","superuser","enum",["origin","replica","local"]
"shared_buffers","16384","8kB","Resource Usage / Memory","postmaster","integer",null
"shared_memory_size","0","MB","Preset Options","internal","integer",null
"shared_memory_size_in_huge_pages","-1",null,"Preset Options","internal","integer",null
"shared_memory_type","mmap",null,"Resource Usage / Memory","postmaster","enum",["sysv","mmap"]
"ssl","off",null,"Connections and Authentication / SSL","sighup","bool",null
"ssl_ca_file","",null,"Connections and Authentication / SSL","sighup","string",null
"ssl_cert_file","server.crt",null,"Connections and Authentication / SSL","sighup","string",null
"ssl_crl_dir","",null,"Connections and Authentication / SSL","sighup","string",null
"ssl_crl_file","",null,"Connections and Authentication / SSL","sighup","string",null
"ssl_key_file","server.key",null,"Connections and Authentication / SSL","sighup","string",null
"ssl_library","OpenSSL",null,"Preset Options","internal","string",null
"ssl_passphrase_command_supports_reload","off",null,"Connections and Authentication / SSL","sighup","bool",null
"ssl_prefer_server_ciphers","on",null,"Connections and Authentication / SSL","sighup","bool",null
"standard_conforming_strings","on",null,"Version and Platform Compatibility / Previous PostgreSQL Versions","user","bool",null
"statement_timeout","0","ms","Client Connection Defaults / Statement Behavior","user","integer",null
"stats_fetch_consistency","cache",null,"Statistics / Cumulative Query and Index Statistics","user","enum",["none","cache","snapshot"]
"superuser_reserved_connections","3",null,"Connections and Authentication / Connection Settings","postmaster","integer",null
"synchronize_seqscans","on",null,"Version and Platform Compatibility / Previous PostgreSQL Versions","user","bool",null
"synchronous_commit","on",null,"Write-Ahead Log / Settings","user","enum",["local","remote_write","remote_apply","on","off"]
"synchronous_standby_names","",null,"Replication / Primary Server","sighup","string",null
"syslog_facility","local0",null,"Reporting and Logging / Where to Log","sighup","enum",["local0","local1","local2","local3","local4","local5","local6","local7"]
"syslog_ident","postgres",null,"Reporting and Logging / Where to Log","sighup","string",null
"syslog_sequence_numbers","on",null,"Reporting and Logging / Where to Log","sighup","bool",null
"syslog_split_messages","on",null,"Reporting and Logging / Where to Log","sighup","bool",null
"tcp_keepalives_count","0",null,"Connections and Authentication / Connection Settings","user","integer",null
"tcp_keepalives_idle","0","s","Connections and Authentication / Connection Settings","user","integer",null
"tcp_keepalives_interval","0","s","Connections and Authentication / Connection Settings","user","integer",null
"tcp_user_timeout","0","ms","Connections and Authentication / Connection Settings","user","integer",null
"temp_buffers","1024","8kB","Resource Usage / Memory","user","integer",null
"temp_file_limit","-1","kB","Resource Usage / Disk","superuser","integer",null
"temp_tablespaces","",null,"Client Connection Defaults / Statement Behavior","user","string",null
"TimeZone","GMT",null,"Client Connection Defaults / Locale and Formatting","user","string",null
"timezone_abbreviations","",null,"Client Connection Defaults / Locale and Formatting","user","string",null
"trace_notify","off",null,"Developer Options","user","bool",null
"trace_recovery_messages","log",null,"Developer Options","sighup","enum",["debug5","debug4","debug3","debug2","debug1","log","notice","warning","error"]
"trace_sort","off",null,"Developer Options","user","bool",null
"track_activities","on",null,"Statistics / Cumulative Query and Index Statistics","superuser","bool",null
"track_activity_query_size","1024","B","Statistics / Cumulative Query and Index Statistics","postmaster","integer",null
"track_commit_timestamp","off",null,"Replication / Sending Servers","postmaster","bool",null
"track_counts","on",null,"Statistics / Cumulative Query and Index Statistics","superuser","bool",null
"track_functions","none",null,"Statistics / Cumulative Query and Index Statistics","superuser","enum",["none","pl","all"]
"track_io_timing","off",null,"Statistics / Cumulative Query and Index Statistics","superuser","bool",null
"track_wal_io_timing","off",null,"Statistics / Cumulative Query and Index Statistics","superuser","bool",null
"transaction_deferrable","off",null,"Client Connection Defaults / Statement Behavior","user","bool",null
"transaction_isolation","read committed",null,"Client Connection Defaults / Statement Behavior","user","enum",["serializable","repeatable read","read committed","read uncommitted"]
"transaction_read_only","off",null,"Client Connection Defaults / Statement Behavior","user","bool",null
"transform_null_equals","off",null,"Version and Platform Compatibility / Other Platforms and Clients","user","bool",null
"unix_socket_group","",null,"Connections and Authentication / Connection Settings","postmaster","string",null
"unix_socket_permissions","511",null,"Connections and Authentication / Connection Settings","postmaster","integer",null
"update_process_title","on",null,"Reporting and Logging / Process Title","superuser","bool",null
"vacuum_cost_delay","0","ms","Resource Usage / Cost-Based Vacuum Delay","user","real",null
"vacuum_cost_limit","200",null,"Resource Usage / Cost-Based Vacuum Delay","user","integer",null
"vacuum_cost_page_dirty","20",null,"Resource Usage / Cost-Based Vacuum Delay","user","integer",null
"vacuum_cost_page_hit","1",null,"Resource Usage / Cost-Based Vacuum Delay","user","integer",null
"vacuum_cost_page_miss","2",null,"Resource Usage / Cost-Based Vacuum Delay","user","integer",null
"vacuum_defer_cleanup_age","0",null,"Replication / Primary Server","sighup","integer",null
"vacuum_failsafe_age","1600000000",null,"Client Connection Defaults / Statement Behavior","user","integer",null
"vacuum_freeze_min_age","50000000",null,"Client Connection Defaults / Statement Behavior","user","integer",null
"vacuum_freeze_table_age","150000000",null,"Client Connection Defaults / Statement Behavior","user","integer",null
"vacuum_multixact_failsafe_age","1600000000",null,"Client Connection Defaults / Statement Behavior","user","integer",null
"vacuum_multixact_freeze_min_age","5000000",null,"Client Connection Defaults / Statement Behavior","user","integer",null
"vacuum_multixact_freeze_table_age","150000000",null,"Client Connection Defaults / Statement Behavior","user","integer",null
"wal_block_size","8192",null,"Preset Options","internal","integer",null
"wal_buffers","-1","8kB","Write-Ahead Log / Settings","postmaster","integer",null
"wal_compression","off",null,"Write-Ahead Log / Settings","superuser","enum",["pglz","lz4","zstd","on","off"]
"wal_consistency_checking","",null,"Developer Options","superuser","string",null
"wal_decode_buffer_size","524288","B","Write-Ahead Log / Recovery","postmaster","integer",null
"wal_init_zero","on",null,"Write-Ahead Log / Settings","superuser","bool",null
"wal_keep_size","0","MB","Replication / Sending Servers","sighup","integer",null
"wal_level","replica",null,"Write-Ahead Log / Settings","postmaster","enum",["minimal","replica","logical"]
"wal_log_hints","off",null,"Write-Ahead Log / Settings","postmaster","bool",null
"wal_receiver_create_temp_slot","off",null,"Replication / Standby Servers","sighup","bool",null
"wal_receiver_status_interval","10","s","Replication / Standby Servers","sighup","integer",null
"wal_receiver_timeout","60000","ms","Replication / Standby Servers","sighup","integer",null
"wal_recycle","on",null,"Write-Ahead Log / Settings","superuser","bool",null
"wal_retrieve_retry_interval","5000","ms","Replication / Standby Servers","sighup","integer",null
"wal_segment_size","16777216","B","Preset Options","internal","integer",null
"wal_sender_timeout","60000","ms","Replication / Sending Servers","user","integer",null
"wal_skip_threshold","2048","kB","Write-Ahead Log / Settings","user","integer",null
"wal_sync_method","fdatasync",null,"Write-Ahead Log / Settings","sighup","enum",["fsync","fdatasync","open_sync","open_datasync"]
"wal_writer_delay","200","ms","Write-Ahead Log / Settings","sighup","integer",null
"wal_writer_flush_after","128","8kB","Write-Ahead Log / Settings","sighup","integer",null
"work_mem","4096","kB","Resource Usage / Memory","user","integer",null
"xmlbinary","base64",null,"Client Connection Defaults / Statement Behavior","user","enum",["base64","hex"]
"xmloption","content",null,"Client Connection Defaults / Statement Behavior","user","enum",["content","document"]
"zero_damaged_pages","off",null,"Developer Options","superuser","bool",null`;

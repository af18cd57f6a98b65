# Generated from config/grafana. DO NOT EDIT.
apiVersion: v1
data:
  koperator-broker.json: |
    {
      "uid": "koperator-broker",
      "title": "Koperator / Broker",
      "tags": [
        "koperator"
      ],
      "timezone": "browser",
      "editable": true,
      "graphTooltip": 1,
      "time": {
        "from": "now-3h",
        "to": "now"
      },
      "fiscalYearStartMonth": 0,
      "refresh": "1m",
      "schemaVersion": 42,
      "panels": [
        {
          "type": "timeseries",
          "id": 1,
          "targets": [
            {
              "expr": "sum by (brokerId) (rate(kafka_server_brokertopicmetrics_bytesinpersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", topic=\"\"}[$__rate_interval]))",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Bytes in",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "binBps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 2,
          "targets": [
            {
              "expr": "sum by (brokerId) (rate(kafka_server_brokertopicmetrics_bytesoutpersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", topic=\"\"}[$__rate_interval]))",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Bytes out",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "binBps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 3,
          "targets": [
            {
              "expr": "max by (brokerId) (kafka_network_requestmetrics_totaltimems{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", request=\"Produce\", quantile=\"0.99\"})",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Time to produce, 99th percentile",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 8
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ms",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 4,
          "targets": [
            {
              "expr": "max by (request) (kafka_network_requestmetrics_requestqueuetimems{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", request=\"Produce\", quantile=\"0.99\"})",
              "legendFormat": "waiting for a thread",
              "refId": "A"
            },
            {
              "expr": "max by (request) (kafka_network_requestmetrics_localtimems{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", request=\"Produce\", quantile=\"0.99\"})",
              "legendFormat": "writing",
              "refId": "B"
            },
            {
              "expr": "max by (request) (kafka_network_requestmetrics_remotetimems{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", request=\"Produce\", quantile=\"0.99\"})",
              "legendFormat": "waiting for replicas",
              "refId": "C"
            },
            {
              "expr": "max by (request) (kafka_network_requestmetrics_throttletimems{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", request=\"Produce\", quantile=\"0.99\"})",
              "legendFormat": "throttled",
              "refId": "D"
            },
            {
              "expr": "max by (request) (kafka_network_requestmetrics_responsesendtimems{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", request=\"Produce\", quantile=\"0.99\"})",
              "legendFormat": "responding",
              "refId": "E"
            }
          ],
          "title": "Parts of the time to produce, 99th percentile",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 8
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ms",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 5,
          "targets": [
            {
              "expr": "sum by (request, error) (rate(kafka_network_requestmetrics_errors_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", error!=\"NONE\"}[$__rate_interval]))",
              "legendFormat": "{{request}} {{error}}",
              "refId": "A"
            }
          ],
          "title": "Request errors",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 16
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 6,
          "targets": [
            {
              "expr": "sum by (listener) (rate(kafka_server_socket_server_metrics_failed_authentication_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"}[$__rate_interval]))",
              "legendFormat": "{{listener}}",
              "refId": "A"
            }
          ],
          "title": "Failed authentications",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 16
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 7,
          "targets": [
            {
              "expr": "sum by (quota) (kafka_server_quota_throttled_connections{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"})",
              "legendFormat": "{{quota}}",
              "refId": "A"
            }
          ],
          "title": "Connections that a quota throttles",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 24
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 8,
          "targets": [
            {
              "expr": "sum by (brokerId) (kafka_network_requestchannel_requestqueuesize{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"})",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Requests in the queue",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 24
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 9,
          "targets": [
            {
              "expr": "1 - (sum by (brokerId) (rate(kafka_server_kafkarequesthandlerpool_brokerrequesthandleravgidlepercent_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"}[$__rate_interval])) or sum by (brokerId) (rate(kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"}[$__rate_interval]))) / 1e9",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Busy request threads",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 32
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 10,
          "targets": [
            {
              "expr": "1 - max by (brokerId) (kafka_network_socketserver_networkprocessoravgidlepercent{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"})",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Busy network threads",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 32
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 11,
          "targets": [
            {
              "expr": "sum by (brokerId) (kafka_server_replicamanager_partitioncount{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"})",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Replicas",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 40
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 12,
          "targets": [
            {
              "expr": "sum by (brokerId) (kafka_server_replicamanager_leadercount{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"})",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Leaders",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 40
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 13,
          "targets": [
            {
              "expr": "(max by (persistentvolumeclaim, brokerId, volume) (koperator_cluster_volume_info{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"}) * on (persistentvolumeclaim) group_left () max by (persistentvolumeclaim) (kubelet_volume_stats_used_bytes{namespace=\"$namespace\"})) / ((max by (persistentvolumeclaim, brokerId, volume) (koperator_cluster_volume_info{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"}) * on (persistentvolumeclaim) group_left () max by (persistentvolumeclaim) (kubelet_volume_stats_used_bytes{namespace=\"$namespace\"})) + (max by (persistentvolumeclaim, brokerId, volume) (koperator_cluster_volume_info{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"}) * on (persistentvolumeclaim) group_left () max by (persistentvolumeclaim) (kubelet_volume_stats_available_bytes{namespace=\"$namespace\"})))",
              "legendFormat": "{{brokerId}} {{volume}}",
              "refId": "A"
            }
          ],
          "title": "Used share of volumes",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 48
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 14,
          "targets": [
            {
              "expr": "(max by (persistentvolumeclaim, brokerId, volume) (koperator_cluster_volume_info{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"}) * on (persistentvolumeclaim) group_left () max by (persistentvolumeclaim) (kubelet_volume_stats_available_bytes{namespace=\"$namespace\"}))",
              "legendFormat": "{{brokerId}} {{volume}}",
              "refId": "A"
            }
          ],
          "title": "Free space on volumes",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 48
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 15,
          "targets": [
            {
              "expr": "max by (brokerId) (kafka_server_replicafetchermanager_maxlag{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"})",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Records that a follower is behind",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 56
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 16,
          "targets": [
            {
              "expr": "max by (brokerId) (kafka_server_broker_metadata_metrics_last_applied_record_lag_ms{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"})",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Age of metadata",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 56
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ms",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 17,
          "targets": [
            {
              "expr": "sum by (brokerId) (rate(process_cpu_seconds_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"}[$__rate_interval]))",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "CPU cores",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 64
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 18,
          "targets": [
            {
              "expr": "sum by (brokerId) (jvm_memory_used_bytes{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", area=\"heap\"})",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Heap",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 64
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 19,
          "targets": [
            {
              "expr": "sum by (brokerId) (rate(jvm_gc_collection_seconds_sum{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"}[$__rate_interval]))",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Time in garbage collection",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 72
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 20,
          "targets": [
            {
              "expr": "sum by (brokerId) (process_open_fds{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\"})",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Open files",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 72
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "row",
          "collapsed": false,
          "title": "Tiered storage",
          "gridPos": {
            "h": 1,
            "w": 24,
            "x": 0,
            "y": 80
          },
          "id": 21,
          "panels": []
        },
        {
          "type": "timeseries",
          "id": 22,
          "targets": [
            {
              "expr": "sum by (brokerId) (kafka_server_brokertopicmetrics_remotecopylagbytes{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", topic=\"\"})",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Upload lag",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 81
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 23,
          "targets": [
            {
              "expr": "sum by (brokerId) (rate(kafka_server_brokertopicmetrics_remotecopyerrorspersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", topic=\"\"}[$__rate_interval]))",
              "legendFormat": "{{brokerId}} upload",
              "refId": "A"
            },
            {
              "expr": "sum by (brokerId) (rate(kafka_server_brokertopicmetrics_remotefetcherrorspersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", topic=\"\"}[$__rate_interval]))",
              "legendFormat": "{{brokerId}} fetch",
              "refId": "B"
            },
            {
              "expr": "sum by (brokerId) (rate(kafka_server_brokertopicmetrics_remotedeleteerrorspersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", topic=\"\"}[$__rate_interval]))",
              "legendFormat": "{{brokerId}} delete",
              "refId": "C"
            }
          ],
          "title": "Remote storage errors",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 81
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 24,
          "targets": [
            {
              "expr": "sum by (brokerId) (rate(kafka_server_brokertopicmetrics_remotecopybytespersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", topic=\"\"}[$__rate_interval]))",
              "legendFormat": "{{brokerId}} upload",
              "refId": "A"
            },
            {
              "expr": "sum by (brokerId) (rate(kafka_server_brokertopicmetrics_remotefetchbytespersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", topic=\"\"}[$__rate_interval]))",
              "legendFormat": "{{brokerId}} fetch",
              "refId": "B"
            }
          ],
          "title": "Remote storage traffic",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 89
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "binBps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 25,
          "targets": [
            {
              "expr": "sum by (brokerId) (kafka_server_brokertopicmetrics_remotelogsizebytes{namespace=\"$namespace\", kafka_cr=\"$cluster\", brokerId=~\"$node\", topic=\"\"})",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Remote log size",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 89
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        }
      ],
      "templating": {
        "list": [
          {
            "type": "datasource",
            "name": "datasource",
            "skipUrlSync": false,
            "query": "prometheus",
            "multi": false,
            "allowCustomValue": true,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "namespace",
            "skipUrlSync": false,
            "query": "label_values(koperator_cluster_condition{type=\"Ready\"}, namespace)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "cluster",
            "skipUrlSync": false,
            "query": "label_values(koperator_cluster_condition{namespace=\"$namespace\"}, name)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "node",
            "skipUrlSync": false,
            "query": "label_values(koperator_cluster_volume_info{namespace=\"$namespace\", kafka_cr=\"$cluster\"}, brokerId)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": true,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": true,
            "allValue": ".+",
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          }
        ]
      },
      "annotations": {},
      "links": [
        {
          "title": "Koperator",
          "type": "dashboards",
          "icon": "",
          "tooltip": "",
          "tags": [
            "koperator"
          ],
          "asDropdown": false,
          "placement": "inControlsMenu",
          "targetBlank": false,
          "includeVars": true,
          "keepTime": true
        }
      ]
    }
  koperator-cluster.json: |
    {
      "uid": "koperator-cluster",
      "title": "Koperator / Cluster",
      "tags": [
        "koperator"
      ],
      "timezone": "browser",
      "editable": true,
      "graphTooltip": 1,
      "time": {
        "from": "now-3h",
        "to": "now"
      },
      "fiscalYearStartMonth": 0,
      "refresh": "1m",
      "schemaVersion": 42,
      "panels": [
        {
          "type": "stat",
          "id": 1,
          "targets": [
            {
              "expr": "max by () (kafka_controller_kafkacontroller_activebrokercount{namespace=\"$namespace\", kafka_cr=\"$cluster\"})",
              "instant": true,
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Active brokers",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 0,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "area",
            "colorMode": "none",
            "justifyMode": "auto",
            "textMode": "auto",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "last"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": ""
          }
        },
        {
          "type": "stat",
          "id": 2,
          "targets": [
            {
              "expr": "max by () (kafka_controller_kafkacontroller_globalpartitioncount{namespace=\"$namespace\", kafka_cr=\"$cluster\"})",
              "instant": true,
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Partitions",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 4,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "area",
            "colorMode": "none",
            "justifyMode": "auto",
            "textMode": "auto",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "last"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": ""
          }
        },
        {
          "type": "stat",
          "id": 3,
          "targets": [
            {
              "expr": "max by () (kafka_controller_kafkacontroller_fencedbrokercount{namespace=\"$namespace\", kafka_cr=\"$cluster\"})",
              "instant": true,
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Fenced brokers",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 8,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "area",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "auto",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "last"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": ""
          },
          "fieldConfig": {
            "defaults": {
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "green"
                  },
                  {
                    "value": 1,
                    "color": "red"
                  }
                ]
              }
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 4,
          "targets": [
            {
              "expr": "max by () (kafka_controller_kafkacontroller_offlinepartitionscount{namespace=\"$namespace\", kafka_cr=\"$cluster\"})",
              "instant": true,
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Offline partitions",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 12,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "area",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "auto",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "last"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": ""
          },
          "fieldConfig": {
            "defaults": {
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "green"
                  },
                  {
                    "value": 1,
                    "color": "red"
                  }
                ]
              }
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 5,
          "targets": [
            {
              "expr": "sum by () (kafka_server_replicamanager_underminisrpartitioncount{namespace=\"$namespace\", kafka_cr=\"$cluster\"})",
              "instant": true,
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Under min ISR",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 16,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "area",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "auto",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "last"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": ""
          },
          "fieldConfig": {
            "defaults": {
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "green"
                  },
                  {
                    "value": 1,
                    "color": "red"
                  }
                ]
              }
            },
            "overrides": []
          }
        },
        {
          "type": "stat",
          "id": 6,
          "targets": [
            {
              "expr": "sum by () (kafka_log_logmanager_offlinelogdirectorycount{namespace=\"$namespace\", kafka_cr=\"$cluster\"})",
              "instant": true,
              "range": false,
              "refId": "A"
            }
          ],
          "title": "Failed log directories",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 4,
            "w": 4,
            "x": 20,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "graphMode": "area",
            "colorMode": "value",
            "justifyMode": "auto",
            "textMode": "auto",
            "wideLayout": true,
            "showPercentChange": false,
            "reduceOptions": {
              "calcs": [
                "last"
              ]
            },
            "percentChangeColorMode": "standard",
            "orientation": ""
          },
          "fieldConfig": {
            "defaults": {
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "value": null,
                    "color": "green"
                  },
                  {
                    "value": 1,
                    "color": "red"
                  }
                ]
              }
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 7,
          "targets": [
            {
              "expr": "sum by () (rate(kafka_server_brokertopicmetrics_bytesinpersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", topic=\"\"}[$__rate_interval]))",
              "legendFormat": "in",
              "refId": "A"
            },
            {
              "expr": "sum by () (rate(kafka_server_brokertopicmetrics_bytesoutpersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", topic=\"\"}[$__rate_interval]))",
              "legendFormat": "out",
              "refId": "B"
            }
          ],
          "title": "Traffic of clients",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 4
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "binBps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 8,
          "targets": [
            {
              "expr": "topk(10, (max by (persistentvolumeclaim, brokerId, volume) (koperator_cluster_volume_info{namespace=\"$namespace\", kafka_cr=\"$cluster\"}) * on (persistentvolumeclaim) group_left () max by (persistentvolumeclaim) (kubelet_volume_stats_used_bytes{namespace=\"$namespace\"})) / ((max by (persistentvolumeclaim, brokerId, volume) (koperator_cluster_volume_info{namespace=\"$namespace\", kafka_cr=\"$cluster\"}) * on (persistentvolumeclaim) group_left () max by (persistentvolumeclaim) (kubelet_volume_stats_used_bytes{namespace=\"$namespace\"})) + (max by (persistentvolumeclaim, brokerId, volume) (koperator_cluster_volume_info{namespace=\"$namespace\", kafka_cr=\"$cluster\"}) * on (persistentvolumeclaim) group_left () max by (persistentvolumeclaim) (kubelet_volume_stats_available_bytes{namespace=\"$namespace\"}))))",
              "legendFormat": "{{brokerId}} {{volume}}",
              "refId": "A"
            }
          ],
          "title": "Fullest volumes",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 4
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 9,
          "targets": [
            {
              "expr": "sum by () (kafka_server_replicamanager_underreplicatedpartitions{namespace=\"$namespace\", kafka_cr=\"$cluster\"})",
              "legendFormat": "under-replicated",
              "refId": "A"
            },
            {
              "expr": "sum by () (kafka_server_replicamanager_atminisrpartitioncount{namespace=\"$namespace\", kafka_cr=\"$cluster\"})",
              "legendFormat": "at min ISR",
              "refId": "B"
            },
            {
              "expr": "sum by () (kafka_server_replicamanager_underminisrpartitioncount{namespace=\"$namespace\", kafka_cr=\"$cluster\"})",
              "legendFormat": "under min ISR",
              "refId": "C"
            }
          ],
          "title": "Partitions at risk",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 12
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 10,
          "targets": [
            {
              "expr": "max by (phase) (koperator_cluster_nodes{namespace=\"$namespace\", name=\"$cluster\"})",
              "legendFormat": "{{phase}}",
              "refId": "A"
            }
          ],
          "title": "Nodes by phase",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 12
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 11,
          "targets": [
            {
              "expr": "sum by (brokerId) (kafka_controller_kafkacontroller_activecontrollercount{namespace=\"$namespace\", kafka_cr=\"$cluster\"})",
              "legendFormat": "{{brokerId}}",
              "refId": "A"
            }
          ],
          "title": "Active controller",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 20
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 12,
          "targets": [
            {
              "expr": "max by (kind) (koperator_cluster_certificate_not_after_timestamp_seconds{namespace=\"$namespace\", name=\"$cluster\"}) - time()",
              "legendFormat": "{{kind}}",
              "refId": "A"
            }
          ],
          "title": "Time until certificates expire",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 20
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 13,
          "targets": [
            {
              "expr": "max by () (koperator_cluster_disk_brake_bytes_per_second{namespace=\"$namespace\", name=\"$cluster\"})",
              "legendFormat": "limit for each user on each broker",
              "refId": "A"
            }
          ],
          "title": "Disk brake (0 while producers are not slowed down)",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 28
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "binBps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 14,
          "targets": [
            {
              "expr": "sum by (why) (increase(koperator_node_restarts_total{namespace=\"$namespace\", name=\"$cluster\"}[1h]))",
              "legendFormat": "{{why}}",
              "refId": "A"
            }
          ],
          "title": "Restarts by Koperator in the last hour",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 28
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 15,
          "targets": [
            {
              "expr": "topk(10, max by (tenant) (koperator_tenant_written_bytes_per_second{namespace=\"$namespace\", name=\"$cluster\"}))",
              "legendFormat": "{{tenant}}",
              "refId": "A"
            }
          ],
          "title": "Written by namespace",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 36
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "binBps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 16,
          "targets": [
            {
              "expr": "topk(10, max by (tenant) (koperator_tenant_stored_bytes{namespace=\"$namespace\", name=\"$cluster\"}))",
              "legendFormat": "{{tenant}}",
              "refId": "A"
            }
          ],
          "title": "Stored by namespace",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 36
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 17,
          "targets": [
            {
              "expr": "topk(10, max by (topics) (koperator_storage_budget_used_bytes{namespace=\"$namespace\", name=\"$cluster\"}) / max by (topics) (koperator_storage_budget_bytes{namespace=\"$namespace\", name=\"$cluster\"}))",
              "legendFormat": "{{topics}}",
              "refId": "A"
            }
          ],
          "title": "Storage budgets",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 44
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 18,
          "targets": [
            {
              "expr": "topk(10, sum by (user, quota) (kafka_server_quota_byte_rate{namespace=\"$namespace\", kafka_cr=\"$cluster\"}))",
              "legendFormat": "{{user}} {{quota}}",
              "refId": "A"
            }
          ],
          "title": "Traffic by user (needs spec.metrics.users)",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 44
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "binBps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        }
      ],
      "templating": {
        "list": [
          {
            "type": "datasource",
            "name": "datasource",
            "skipUrlSync": false,
            "query": "prometheus",
            "multi": false,
            "allowCustomValue": true,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "namespace",
            "skipUrlSync": false,
            "query": "label_values(koperator_cluster_condition{type=\"Ready\"}, namespace)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "cluster",
            "skipUrlSync": false,
            "query": "label_values(koperator_cluster_condition{namespace=\"$namespace\"}, name)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          }
        ]
      },
      "annotations": {},
      "links": [
        {
          "title": "Koperator",
          "type": "dashboards",
          "icon": "",
          "tooltip": "",
          "tags": [
            "koperator"
          ],
          "asDropdown": false,
          "placement": "inControlsMenu",
          "targetBlank": false,
          "includeVars": true,
          "keepTime": true
        }
      ]
    }
  koperator-external-access.json: |
    {
      "uid": "koperator-external-access",
      "title": "Koperator / External access",
      "tags": [
        "koperator"
      ],
      "timezone": "browser",
      "editable": true,
      "graphTooltip": 1,
      "time": {
        "from": "now-3h",
        "to": "now"
      },
      "fiscalYearStartMonth": 0,
      "refresh": "1m",
      "schemaVersion": 42,
      "panels": [
        {
          "type": "timeseries",
          "id": 1,
          "targets": [
            {
              "expr": "sum by (envoy_cluster_name) (envoy_cluster_upstream_cx_active{namespace=\"$namespace\", kafka_cr=\"$cluster\", envoy_cluster_name=~\".+/.+\"})",
              "legendFormat": "{{envoy_cluster_name}}",
              "refId": "A"
            }
          ],
          "title": "Open connections",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 2,
          "targets": [
            {
              "expr": "sum by (pod) (rate(envoy_cluster_upstream_cx_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", envoy_cluster_name=~\".+/.+\"}[$__rate_interval]))",
              "legendFormat": "{{pod}}",
              "refId": "A"
            }
          ],
          "title": "New connections",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 3,
          "targets": [
            {
              "expr": "sum by () (rate(envoy_cluster_upstream_cx_tx_bytes_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", envoy_cluster_name=~\".+/.+\"}[$__rate_interval]))",
              "legendFormat": "to brokers",
              "refId": "A"
            },
            {
              "expr": "sum by () (rate(envoy_cluster_upstream_cx_rx_bytes_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", envoy_cluster_name=~\".+/.+\"}[$__rate_interval]))",
              "legendFormat": "from brokers",
              "refId": "B"
            }
          ],
          "title": "Traffic",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 8
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "binBps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 4,
          "targets": [
            {
              "expr": "sum by (pod) (envoy_server_memory_allocated{namespace=\"$namespace\", kafka_cr=\"$cluster\"})",
              "legendFormat": "{{pod}}",
              "refId": "A"
            }
          ],
          "title": "Memory of proxies",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 8
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 5,
          "targets": [
            {
              "expr": "max by (listener) (koperator_external_listener_proxies{namespace=\"$namespace\", name=\"$cluster\"})",
              "legendFormat": "{{listener}}: ready",
              "refId": "A"
            },
            {
              "expr": "max by (listener) (koperator_external_listener_accepted{namespace=\"$namespace\", name=\"$cluster\"})",
              "legendFormat": "{{listener}}: up to date",
              "refId": "B"
            },
            {
              "expr": "sum by () (envoy_control_plane_connected_state{namespace=\"$namespace\", kafka_cr=\"$cluster\"})",
              "legendFormat": "connected to envoy-manager",
              "refId": "C"
            }
          ],
          "title": "Proxies",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 16
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 6,
          "targets": [
            {
              "expr": "max by (listener) (koperator_external_listener_pending_brokers{namespace=\"$namespace\", name=\"$cluster\"})",
              "legendFormat": "{{listener}}: pending brokers",
              "refId": "A"
            },
            {
              "expr": "max by (listener) (koperator_external_listener_rejected_resources{namespace=\"$namespace\", name=\"$cluster\"})",
              "legendFormat": "{{listener}}: rejected resources",
              "refId": "B"
            }
          ],
          "title": "Configuration that is not in effect",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 16
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        }
      ],
      "templating": {
        "list": [
          {
            "type": "datasource",
            "name": "datasource",
            "skipUrlSync": false,
            "query": "prometheus",
            "multi": false,
            "allowCustomValue": true,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "namespace",
            "skipUrlSync": false,
            "query": "label_values(koperator_cluster_condition{type=\"Ready\"}, namespace)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "cluster",
            "skipUrlSync": false,
            "query": "label_values(koperator_cluster_condition{namespace=\"$namespace\"}, name)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          }
        ]
      },
      "annotations": {},
      "links": [
        {
          "title": "Koperator",
          "type": "dashboards",
          "icon": "",
          "tooltip": "",
          "tags": [
            "koperator"
          ],
          "asDropdown": false,
          "placement": "inControlsMenu",
          "targetBlank": false,
          "includeVars": true,
          "keepTime": true
        }
      ]
    }
  koperator-operations.json: |
    {
      "uid": "koperator-operations",
      "title": "Koperator / Operations",
      "tags": [
        "koperator"
      ],
      "timezone": "browser",
      "editable": true,
      "graphTooltip": 1,
      "time": {
        "from": "now-3h",
        "to": "now"
      },
      "fiscalYearStartMonth": 0,
      "refresh": "1m",
      "schemaVersion": 42,
      "panels": [
        {
          "type": "timeseries",
          "id": 1,
          "targets": [
            {
              "expr": "time() - max by (action, reason) (koperator_cluster_blocked_since_timestamp_seconds{namespace=\"$namespace\", name=\"$cluster\"})",
              "legendFormat": "{{action}}: {{reason}}",
              "refId": "A"
            }
          ],
          "title": "What the cluster waits for, and for how long",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 2,
          "targets": [
            {
              "expr": "max by () (koperator_cluster_pending_restarts{namespace=\"$namespace\", name=\"$cluster\"})",
              "legendFormat": "nodes",
              "refId": "A"
            }
          ],
          "title": "Nodes that wait for a restart",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 3,
          "targets": [
            {
              "expr": "max by (phase) (koperator_adjustments{namespace=\"$namespace\", name=\"$cluster\"})",
              "legendFormat": "{{phase}}",
              "refId": "A"
            }
          ],
          "title": "Adjustments by phase",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 8
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 4,
          "targets": [
            {
              "expr": "sum by (result) (rate(koperator_alerts_received_total{container=~\"(broker|envoy|cruisecontrol)-manager\"}[$__rate_interval]))",
              "legendFormat": "{{result}}",
              "refId": "A"
            }
          ],
          "title": "Alerts with a command, for all clusters",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 8
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 5,
          "targets": [
            {
              "expr": "sum by (type, phase) (koperator_operation_phase{namespace=\"$namespace\", cluster=\"$cluster\"})",
              "legendFormat": "{{type}}: {{phase}}",
              "refId": "A"
            }
          ],
          "title": "Operations by phase",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 16
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 6,
          "targets": [
            {
              "expr": "max by (name) (koperator_operation_progress_ratio{namespace=\"$namespace\", cluster=\"$cluster\"})",
              "legendFormat": "{{name}}",
              "refId": "A"
            }
          ],
          "title": "Progress",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 16
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 7,
          "targets": [
            {
              "expr": "max by (name) (koperator_operation_moved_bytes{namespace=\"$namespace\", cluster=\"$cluster\"})",
              "legendFormat": "{{name}}",
              "refId": "A"
            }
          ],
          "title": "Data moved",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 24
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 8,
          "targets": [
            {
              "expr": "max by (type) (koperator_cruisecontrol_condition{namespace=\"$namespace\", name=\"$cluster\", status=\"True\"})",
              "legendFormat": "{{type}}",
              "refId": "A"
            }
          ],
          "title": "Conditions of Cruise Control that hold",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 24
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        }
      ],
      "templating": {
        "list": [
          {
            "type": "datasource",
            "name": "datasource",
            "skipUrlSync": false,
            "query": "prometheus",
            "multi": false,
            "allowCustomValue": true,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "namespace",
            "skipUrlSync": false,
            "query": "label_values(koperator_cluster_condition{type=\"Ready\"}, namespace)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "cluster",
            "skipUrlSync": false,
            "query": "label_values(koperator_cluster_condition{namespace=\"$namespace\"}, name)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          }
        ]
      },
      "annotations": {},
      "links": [
        {
          "title": "Koperator",
          "type": "dashboards",
          "icon": "",
          "tooltip": "",
          "tags": [
            "koperator"
          ],
          "asDropdown": false,
          "placement": "inControlsMenu",
          "targetBlank": false,
          "includeVars": true,
          "keepTime": true
        }
      ]
    }
  koperator-operator.json: |
    {
      "uid": "koperator-operator",
      "title": "Koperator / Operator",
      "tags": [
        "koperator"
      ],
      "timezone": "browser",
      "editable": true,
      "graphTooltip": 1,
      "time": {
        "from": "now-3h",
        "to": "now"
      },
      "fiscalYearStartMonth": 0,
      "refresh": "1m",
      "schemaVersion": 42,
      "panels": [
        {
          "type": "timeseries",
          "id": 1,
          "targets": [
            {
              "expr": "sum by (controller) (rate(controller_runtime_reconcile_total{container=~\"(broker|envoy|cruisecontrol)-manager\"}[$__rate_interval]))",
              "legendFormat": "{{controller}}",
              "refId": "A"
            }
          ],
          "title": "Passes",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 2,
          "targets": [
            {
              "expr": "sum by (controller) (rate(controller_runtime_reconcile_errors_total{container=~\"(broker|envoy|cruisecontrol)-manager\"}[$__rate_interval]))",
              "legendFormat": "{{controller}}",
              "refId": "A"
            }
          ],
          "title": "Failed passes",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 3,
          "targets": [
            {
              "expr": "histogram_quantile(0.99, sum by (le, controller) (rate(controller_runtime_reconcile_time_seconds_bucket{container=~\"(broker|envoy|cruisecontrol)-manager\"}[$__rate_interval])))",
              "legendFormat": "{{controller}}",
              "refId": "A"
            }
          ],
          "title": "Time of a pass, 99th percentile",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 8
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 4,
          "targets": [
            {
              "expr": "sum by (controller) (workqueue_depth{container=~\"(broker|envoy|cruisecontrol)-manager\"})",
              "legendFormat": "{{controller}}",
              "refId": "A"
            }
          ],
          "title": "Objects that wait for a pass",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 8
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 5,
          "targets": [
            {
              "expr": "sum by (container, code) (rate(rest_client_requests_total{container=~\"(broker|envoy|cruisecontrol)-manager\"}[$__rate_interval]))",
              "legendFormat": "{{container}}: {{code}}",
              "refId": "A"
            }
          ],
          "title": "Requests to the API server",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 16
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 6,
          "targets": [
            {
              "expr": "sum by (pod) (koperator_xds_streams{container=~\"(broker|envoy|cruisecontrol)-manager\"})",
              "legendFormat": "{{pod}}",
              "refId": "A"
            }
          ],
          "title": "Connected proxies",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 16
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 7,
          "targets": [
            {
              "expr": "sum by (pod) (rate(process_cpu_seconds_total{container=~\"(broker|envoy|cruisecontrol)-manager\"}[$__rate_interval]))",
              "legendFormat": "{{pod}}",
              "refId": "A"
            }
          ],
          "title": "CPU cores",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 24
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 8,
          "targets": [
            {
              "expr": "sum by (pod) (process_resident_memory_bytes{container=~\"(broker|envoy|cruisecontrol)-manager\"})",
              "legendFormat": "{{pod}}",
              "refId": "A"
            }
          ],
          "title": "Memory",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 24
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "bytes",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        }
      ],
      "templating": {
        "list": [
          {
            "type": "datasource",
            "name": "datasource",
            "skipUrlSync": false,
            "query": "prometheus",
            "multi": false,
            "allowCustomValue": true,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          }
        ]
      },
      "annotations": {},
      "links": [
        {
          "title": "Koperator",
          "type": "dashboards",
          "icon": "",
          "tooltip": "",
          "tags": [
            "koperator"
          ],
          "asDropdown": false,
          "placement": "inControlsMenu",
          "targetBlank": false,
          "includeVars": true,
          "keepTime": true
        }
      ]
    }
  koperator-topic.json: |
    {
      "uid": "koperator-topic",
      "title": "Koperator / Topic",
      "tags": [
        "koperator"
      ],
      "timezone": "browser",
      "editable": true,
      "graphTooltip": 1,
      "time": {
        "from": "now-3h",
        "to": "now"
      },
      "fiscalYearStartMonth": 0,
      "refresh": "1m",
      "schemaVersion": 42,
      "panels": [
        {
          "type": "timeseries",
          "id": 1,
          "targets": [
            {
              "expr": "topk(20, sum by (topic) (rate(kafka_server_brokertopicmetrics_bytesinpersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", topic=~\"$topic\"}[$__rate_interval])))",
              "legendFormat": "{{topic}}",
              "refId": "A"
            }
          ],
          "title": "Bytes in (spec.metrics.topics)",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "binBps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 2,
          "targets": [
            {
              "expr": "topk(20, sum by (topic) (rate(kafka_server_brokertopicmetrics_bytesoutpersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", topic=~\"$topic\"}[$__rate_interval])))",
              "legendFormat": "{{topic}}",
              "refId": "A"
            }
          ],
          "title": "Bytes out (spec.metrics.topics)",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 0
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "binBps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 3,
          "targets": [
            {
              "expr": "topk(20, sum by (topic) (rate(kafka_server_brokertopicmetrics_messagesinpersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\", topic=~\"$topic\"}[$__rate_interval])))",
              "legendFormat": "{{topic}}",
              "refId": "A"
            }
          ],
          "title": "Records in (spec.metrics.topics)",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 8
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "cps",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 4,
          "targets": [
            {
              "expr": "topk(20, max by (group, topic) (koperator_consumer_group_lag{namespace=\"$namespace\", name=\"$cluster\", topic=~\"$topic\"}))",
              "legendFormat": "{{group}} on {{topic}}",
              "refId": "A"
            }
          ],
          "title": "Consumer lag in records",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 12,
            "y": 8
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        },
        {
          "type": "timeseries",
          "id": 5,
          "targets": [
            {
              "expr": "topk(20, max by (group, topic) (koperator_consumer_group_lag_seconds{namespace=\"$namespace\", name=\"$cluster\", topic=~\"$topic\"}))",
              "legendFormat": "{{group}} on {{topic}}",
              "refId": "A"
            }
          ],
          "title": "Consumer lag in time (spec.consumerLag)",
          "transparent": false,
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "h": 8,
            "w": 12,
            "x": 0,
            "y": 16
          },
          "repeatDirection": "h",
          "options": {
            "legend": {
              "displayMode": "list",
              "placement": "bottom",
              "showLegend": true,
              "calcs": []
            },
            "tooltip": {
              "mode": "",
              "sort": ""
            }
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0,
              "custom": {}
            },
            "overrides": []
          }
        }
      ],
      "templating": {
        "list": [
          {
            "type": "datasource",
            "name": "datasource",
            "skipUrlSync": false,
            "query": "prometheus",
            "multi": false,
            "allowCustomValue": true,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "namespace",
            "skipUrlSync": false,
            "query": "label_values(koperator_cluster_condition{type=\"Ready\"}, namespace)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "cluster",
            "skipUrlSync": false,
            "query": "label_values(koperator_cluster_condition{namespace=\"$namespace\"}, name)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": false,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": false,
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          },
          {
            "type": "query",
            "name": "topic",
            "skipUrlSync": false,
            "query": "label_values(kafka_server_brokertopicmetrics_bytesinpersec_total{namespace=\"$namespace\", kafka_cr=\"$cluster\"}, topic)",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "multi": true,
            "allowCustomValue": true,
            "refresh": 2,
            "sort": 1,
            "includeAll": true,
            "allValue": ".+",
            "auto": false,
            "auto_min": "10s",
            "auto_count": 30
          }
        ]
      },
      "annotations": {},
      "links": [
        {
          "title": "Koperator",
          "type": "dashboards",
          "icon": "",
          "tooltip": "",
          "tags": [
            "koperator"
          ],
          "asDropdown": false,
          "placement": "inControlsMenu",
          "targetBlank": false,
          "includeVars": true,
          "keepTime": true
        }
      ]
    }
kind: ConfigMap
metadata:
  labels:
    grafana_dashboard: "1"
  name: koperator-dashboards
  namespace: koperator-system

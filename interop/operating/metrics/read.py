"""Reads metrics with Prometheus's own parser, and prints them as JSON: name, labels and value."""
import json
import sys

from prometheus_client.parser import text_string_to_metric_families

families = []
for family in text_string_to_metric_families(sys.stdin.read()):
    samples = [[s.name, s.labels, s.value if s.value == s.value else None] for s in family.samples]
    families.append({"name": family.name, "type": family.type, "samples": samples})
json.dump(families, sys.stdout)

import threading

from opentelemetry.propagate import extract
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from opentelemetry.sdk.trace.id_generator import RandomIdGenerator
from opentelemetry.sdk.trace.sampling import ParentBasedTraceIdRatio
from serve import serve

current = threading.local()


class GivenTraceId(RandomIdGenerator):
    def generate_trace_id(self):
        return int(current.trace_id, 16)


exporter = InMemorySpanExporter()
provider = TracerProvider(sampler=ParentBasedTraceIdRatio(0.01), id_generator=GivenTraceId())
provider.add_span_processor(BatchSpanProcessor(exporter, schedule_delay_millis=1000))
tracer = provider.get_tracer('service')


def handle(method, _, event):
    if method == 'GET':
        return 200, [span.attributes['id'] for span in exporter.get_finished_spans()]
    current.trace_id = event['traceId']
    headers = {}
    if 'parentSampled' in event:
        headers['traceparent'] = f"00-{event['traceId']}-{event['id']:016x}-{event['parentSampled']:02x}"
    tracer.start_span('event', extract(headers), attributes={'id': event['id']}).end()
    return 200, None


serve(handle)

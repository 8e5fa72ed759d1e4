// The option TCP_INFO. The state, the queue and the bytes are true. The rest describes a healthy link without losses.
#include "sockets.h"
#include <linux/tcp.h>

// The size in Linux 5.2, whatever the host's headers have added.
#define INFO_SIZE (offsetof(struct tcp_info, tcpi_reord_seen) + sizeof(uint32_t))

#define SEGMENT_SIZE 1448
#define FIRST_SEGMENT_SIZE 536
#define ROUND_TRIP_MICROSECONDS 500
#define WINDOW 64088

int tcp_state_of(const Socket *socket) {
  if (socket->state == LISTENING) return STATE_LISTEN;
  if (socket->state == CONNECTING) return STATE_SYN_SENT;
  if (socket->state != CONNECTED) return STATE_CLOSE;
  if (socket->protocol != IPPROTO_TCP) return STATE_ESTABLISHED;
  if (socket->has_peer_ended) return socket->is_write_shut ? STATE_CLOSE : STATE_CLOSE_WAIT;
  return socket->is_write_shut ? STATE_FIN_WAIT2 : STATE_ESTABLISHED;
}

static void describe_connection(const Socket *socket, struct tcp_info *info) {
  info->tcpi_options = TCPI_OPT_TIMESTAMPS | TCPI_OPT_SACK | TCPI_OPT_WSCALE;
  info->tcpi_snd_wscale = info->tcpi_rcv_wscale = 7;
  info->tcpi_rto = 201000;
  info->tcpi_ato = 40000;
  info->tcpi_snd_mss = info->tcpi_rcv_mss = info->tcpi_advmss = SEGMENT_SIZE;
  info->tcpi_pmtu = 1500;
  info->tcpi_rtt = info->tcpi_min_rtt = ROUND_TRIP_MICROSECONDS;
  info->tcpi_rttvar = ROUND_TRIP_MICROSECONDS / 2;
  info->tcpi_rcv_ssthresh = info->tcpi_rcv_space = WINDOW;
  info->tcpi_last_data_sent = (now - socket->sent_at) / MILLISECOND;
  info->tcpi_last_data_recv = (now - socket->received_at) / MILLISECOND;
  info->tcpi_last_ack_recv = MIN(info->tcpi_last_data_sent, info->tcpi_last_data_recv);
  info->tcpi_bytes_sent = info->tcpi_bytes_acked = socket->bytes_sent;
  // Linux counts sequence numbers, and a FIN has one.
  info->tcpi_bytes_received = socket->bytes_read + socket->received.size + socket->has_peer_ended;
}

void describe_tcp(const Socket *socket, void *to, socklen_t *size) {
  // An initializer need not clear the padding, which the program can read.
  struct tcp_info info;
  memset(&info, 0, sizeof info);
  info.tcpi_state = tcp_state_of(socket);
  info.tcpi_snd_cwnd = 10;
  info.tcpi_reordering = 3;
  info.tcpi_pacing_rate = info.tcpi_max_pacing_rate = ~0ULL;
  if (socket->state == LISTENING) {
    // For a listener, Linux reuses these two fields.
    info.tcpi_unacked = socket->queued;
    info.tcpi_sacked = socket->backlog;
  } else {
    info.tcpi_rto = SECOND / MICROSECOND;
    info.tcpi_snd_mss = FIRST_SEGMENT_SIZE;
    info.tcpi_snd_ssthresh = INT_MAX;
    if (socket->state == CONNECTED) describe_connection(socket, &info);
  }
  *size = MIN(*size, INFO_SIZE);
  copy_start(to, &info, *size);
}

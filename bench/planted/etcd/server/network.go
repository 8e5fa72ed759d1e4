// Carries batches of messages between the nodes, over TCP. The receiver confirms each batch with one byte.
package main

import (
	"encoding/gob"
	"net"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"
)

const networkTimeout = time.Second

type peer struct {
	host string
	// Guarded by the node's lock.
	queue      []pb.Message
	wake       chan struct{}
	connection net.Conn
	encoder    *gob.Encoder
}

func connect(n *node, hosts []string) {
	var peers []*peer
	for _, host := range hosts {
		p := &peer{host: host, wake: make(chan struct{}, 1)}
		peers = append(peers, p)
		go p.sendQueued(n)
	}
	n.send = func(message pb.Message) {
		p := peers[message.To-1]
		p.queue = append(p.queue, message)
		if len(p.wake) == 0 {
			p.wake <- struct{}{}
		}
	}
	listener := must(net.Listen("tcp", ":7000"))
	go func() {
		for {
			go receive(n, must(listener.Accept()))
		}
	}()
}

func (p *peer) sendQueued(n *node) {
	for range p.wake {
		var batch []pb.Message
		n.do(func() { batch, p.queue = p.queue, nil })
		err := p.deliver(batch)
		n.do(func() {
			for _, message := range batch {
				n.reportSent(message, err == nil)
			}
		})
	}
}

func (p *peer) deliver(batch []pb.Message) (err error) {
	if p.connection == nil {
		if p.connection, err = net.DialTimeout("tcp", p.host+":7000", networkTimeout); err != nil {
			return err
		}
		p.encoder = gob.NewEncoder(p.connection)
	}
	p.connection.SetDeadline(time.Now().Add(networkTimeout))
	if err = p.encoder.Encode(batch); err == nil {
		_, err = p.connection.Read(make([]byte, 1))
	}
	if err != nil {
		p.connection.Close()
		p.connection = nil
	}
	return err
}

func receive(n *node, connection net.Conn) {
	defer connection.Close()
	decoder := gob.NewDecoder(connection)
	for {
		var batch []pb.Message
		if decoder.Decode(&batch) != nil {
			return
		}
		n.do(func() {
			for _, message := range batch {
				_ = n.raft.Step(message) // refuses the answers of a removed node
			}
		})
		connection.Write([]byte{1})
	}
}

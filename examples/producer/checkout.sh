#!/bin/sh
# Stands for your application. A real one gives this id to its serializer, or lets the serializer look it up.
read -r id </ids/shop.receipts-value
echo "writing receipts with schema id $id"
trap exit TERM
sleep infinity &
wait
